package io.gramme.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.client.Context;
import io.gramme.client.From;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.kafka.Feeds.Event;
import io.gramme.kafka.Feeds.Page;
import io.gramme.kafka.Feeds.Result;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.apache.kafka.connect.storage.OffsetStorageReader;

/** Runs a connector's tasks as a Connect worker does, on scripted feeds and virtual time. */
final class FakeWorker implements OffsetStorageReader, Time {
    static final Instant WRITE_TIME = Instant.parse("2026-03-01T12:00:00Z");

    final Map<String, String> settings = new HashMap<>(
            Map.of("gramme.endpoints", "127.0.0.1:7070", "gramme.bucket", "orders", "gramme.topic", "shop.orders"));
    final Map<Map<String, ?>, Map<String, ?>> committedOffsets = new HashMap<>();
    final List<ScriptedFeed> openedFeeds = new ArrayList<>();
    int openClients;

    private final List<GrammeSourceTask> tasks = new ArrayList<>();
    private Duration now = Duration.ZERO;

    /** Returns the results that the test queues. */
    final class ScriptedFeed implements Feeds.Feed {
        final int part;
        final From from;
        final Queue<Result> results = new ArrayDeque<>();
        /** Results that arrive only once the task waits. */
        final Queue<Result> laterResults = new ArrayDeque<>();

        boolean closed;

        ScriptedFeed(int part, From from) {
            this.part = part;
            this.from = from;
        }

        @Override
        public Result poll() {
            return results.isEmpty() ? new Feeds.NoPage() : results.remove();
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private final class ScriptedFeeds implements Feeds {
        ScriptedFeeds() {
            openClients++;
        }

        @Override
        public Feed open(int part, From from) {
            ScriptedFeed feed = new ScriptedFeed(part, from);
            openedFeeds.add(feed);
            return feed;
        }

        @Override
        public void awaitResult(Duration maxWait) {
            openedFeeds.stream()
                    .filter(feed -> !feed.laterResults.isEmpty())
                    .findFirst()
                    .ifPresentOrElse(feed -> feed.results.add(feed.laterResults.remove()), () -> sleep(maxWait));
        }

        @Override
        public void close() {
            openClients--;
        }
    }

    static Page page(String cursor, Event... events) {
        return new Page(List.of(events), cursor, false, Duration.ofMillis(40));
    }

    static Event value(String key, String... texts) {
        return item(key, "", Stream.of(texts).map(text -> text.getBytes(UTF_8)).toList());
    }

    static Event item(String key, String sort, List<byte[]> values) {
        List<Sibling<byte[]>> siblings = values.stream()
                .map(value -> new Sibling<>(value, "", "text/plain", WRITE_TIME))
                .toList();
        return new Event(
                key.getBytes(UTF_8), sort.getBytes(UTF_8), new Siblings<>(siblings, new Context("ctx"), "e1"), "");
    }

    static Event deleted(String key, String reason) {
        return new Event(key.getBytes(UTF_8), new byte[0], new Siblings<>(List.of(), Context.none(), ""), reason);
    }

    /** Stops any running tasks without committing, as a crash does, and starts new ones. */
    void start(int maxTasks) {
        stop();
        GrammeSourceConnector connector = new GrammeSourceConnector();
        connector.start(settings);
        for (Map<String, String> config : connector.taskConfigs(maxTasks)) {
            GrammeSourceTask task = new GrammeSourceTask(parsed -> new ScriptedFeeds(), this);
            tasks.add(task);
            // A proxy, because the interface gains methods with Kafka's releases, and the task calls only one.
            task.initialize((SourceTaskContext) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {SourceTaskContext.class},
                    (self, method, args) -> this));
            task.start(config);
        }
    }

    /** Starts the tasks and commits the cursor {@code first-N} for each part N. */
    void startWithOffsets(int maxTasks) {
        start(maxTasks);
        openedFeeds.forEach(feed -> feed.results.add(page("first-" + feed.part)));
        poll().forEach(this::commit);
        poll();
    }

    void stop() {
        tasks.forEach(GrammeSourceTask::stop);
        tasks.clear();
    }

    /** Returns the feed that was opened last for the part. */
    ScriptedFeed feed(int part) {
        return openedFeeds.stream()
                .filter(feed -> feed.part == part)
                .reduce((earlier, later) -> later)
                .orElseThrow();
    }

    /** Passes a result to part 1 and polls. */
    List<SourceRecord> deliver(Result result) {
        feed(1).results.add(result);
        return poll();
    }

    List<SourceRecord> poll() {
        List<SourceRecord> records = new ArrayList<>();
        try {
            for (GrammeSourceTask task : tasks) {
                records.addAll(task.poll());
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        return records;
    }

    /** Never returns if the tasks poll without waiting. */
    List<SourceRecord> pollFor(Duration duration) {
        List<SourceRecord> records = new ArrayList<>();
        Duration end = now.plus(duration);
        while (now.compareTo(end) < 0) {
            records.addAll(poll());
        }
        return records;
    }

    void commit(SourceRecord record) {
        committedOffsets.put(record.sourcePartition(), record.sourceOffset());
    }

    @Override
    public <T> Map<String, Object> offset(Map<String, T> partition) {
        return committedOffsets.containsKey(partition) ? new HashMap<>(committedOffsets.get(partition)) : null;
    }

    @Override
    public <T> Map<Map<String, T>, Map<String, Object>> offsets(Collection<Map<String, T>> partitions) {
        Map<Map<String, T>, Map<String, Object>> offsets = new HashMap<>();
        partitions.forEach(partition -> offsets.put(partition, offset(partition)));
        return offsets;
    }

    @Override
    public Duration elapsed() {
        return now;
    }

    void sleep(Duration duration) {
        now = now.plus(duration);
    }
}
