package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.feed.Change;
import io.gramme.node.replication.feed.Feed;
import io.gramme.node.replication.feed.FeedCursorCodec;
import io.gramme.node.replication.feed.FeedPage;
import io.gramme.node.replication.feed.FeedRequest;
import io.gramme.node.replication.feed.FeedSelection;
import io.gramme.node.replication.feed.FeedSink;
import io.gramme.node.replication.feed.FeedStart;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A consumer of the bucket {@code b} in simulated tests. It applies every page to a map. */
public final class FeedConsumer implements FeedSink {
    public static final FeedSelection WHOLE_BUCKET = selection("", 1, 1);

    /** The values by key, with siblings joined by commas. */
    public final Map<String, String> valuesByKey = new TreeMap<>();

    /** Each event as {@code key=value} or {@code key DELETED}. */
    public final List<String> events = new ArrayList<>();

    public final List<FeedPage> pages = new ArrayList<>();
    public RequestFailure failure;
    public boolean full;

    private final SimCluster cluster;
    private final FeedSelection selection;
    private Node node;
    private Feed feed;

    public FeedConsumer(SimCluster cluster, FeedSelection selection) {
        this.cluster = cluster;
        this.selection = selection;
    }

    /** Follows all buckets and kinds. The tests' bucket names have one letter. */
    public static FeedConsumer ofCluster(SimCluster cluster) {
        return new FeedConsumer(cluster, FeedSelection.ofCluster(1, 1));
    }

    public static FeedSelection selection(String prefix, int part, int parts) {
        return new FeedSelection(new byte[] {'b'}, prefix.getBytes(StandardCharsets.UTF_8), part, parts);
    }

    /** Opens a feed, and waits for its first page or its failure. */
    public FeedConsumer open(Process process, FeedStart start) {
        int pagesBefore = pages.size();
        failure = null;
        node = process.node;
        node.control().execute(() -> feed = node.feeds(0).open(new FeedRequest(selection, start, 5_000, ""), this));
        cluster.runUntil("the first page", () -> pages.size() > pagesBefore || failure != null);
        return this;
    }

    /** Continues from the last cursor, after encoding and decoding it. */
    public FeedConsumer reopen(Process process) {
        return open(
                process,
                FeedCursorCodec.decode(FeedCursorCodec.encode(lastPage().cursor())));
    }

    public FeedConsumer awaitCaughtUp() {
        cluster.runUntil(
                "the feed has caught up", () -> failure != null || lastPage().caughtUp());
        assertThat(failure).isNull();
        return this;
    }

    public void close() {
        node.control().execute(feed::close);
        cluster.run(Duration.ofMillis(1));
    }

    public void resume() {
        full = false;
        node.control().execute(feed::resume);
    }

    public FeedPage lastPage() {
        return pages.get(pages.size() - 1);
    }

    @Override
    public void onPage(FeedPage page) {
        pages.add(page);
        for (Change change : page.changes()) {
            String key = change.key().toString().substring("b/".length());
            if (change.view() == null) {
                valuesByKey.remove(key);
                events.add(key + " " + change.kind());
            } else {
                valuesByKey.put(
                        key,
                        change.view().siblings().stream()
                                .map(sibling -> new String(
                                                sibling.content().value().toByteArray(), StandardCharsets.UTF_8)
                                        .strip())
                                .sorted()
                                .collect(Collectors.joining(",")));
                events.add(key + "=" + valuesByKey.get(key));
            }
        }
    }

    @Override
    public boolean isFull() {
        return full;
    }

    @Override
    public void onFailure(RequestFailure reason) {
        failure = reason;
    }
}
