package io.gramme.kafka;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.jspecify.annotations.Nullable;

/** Follows the parts that {@link GrammeSourceConnector} assigned to it. Thread-safe. */
public final class GrammeSourceTask extends SourceTask {
    /** The task setting that lists the part numbers, separated by commas. */
    static final String ASSIGNED_PARTS = "task.parts";

    /** Short, because the worker can pause or stop a task only between polls. */
    private static final Duration MAX_WAIT = Duration.ofMillis(100);

    private final Function<Settings, Feeds> feedsFactory;
    private final Time time;
    private final List<PartReader> readers = new ArrayList<>();
    private @Nullable Feeds feeds;

    /** Called by the Connect worker. */
    public GrammeSourceTask() {
        this(SdkFeeds::new, new SystemTime());
    }

    GrammeSourceTask(Function<Settings, Feeds> feedsFactory, Time time) {
        this.feedsFactory = feedsFactory;
        this.time = time;
    }

    @Override
    public String version() {
        return GrammeSourceConnector.VERSION;
    }

    @Override
    public synchronized void start(Map<String, String> properties) {
        // The connector has checked them too, but perhaps on another worker, with other files.
        SettingChecks.requireValid(properties);
        Settings settings = Settings.of(properties);
        Offsets offsets = new Offsets(settings, context.offsetStorageReader());
        Map<Integer, String> cursors = offsets.committedCursors();
        Feeds openedFeeds = feedsFactory.apply(settings);
        feeds = openedFeeds;
        for (String number :
                Objects.requireNonNull(properties.get(ASSIGNED_PARTS)).split(",", -1)) {
            int part = Integer.parseInt(number);
            PartReader reader = new PartReader(settings, part, openedFeeds, offsets, time);
            readers.add(reader);
            reader.start(cursors.get(part));
        }
    }

    @Override
    public synchronized List<SourceRecord> poll() throws InterruptedException {
        List<SourceRecord> records = pollParts();
        if (records.isEmpty() && feeds != null) {
            feeds.awaitResult(MAX_WAIT);
            return pollParts();
        }
        return records;
    }

    private List<SourceRecord> pollParts() {
        List<SourceRecord> records = new ArrayList<>();
        for (PartReader reader : readers) {
            records.addAll(reader.poll());
        }
        return records;
    }

    @Override
    public synchronized void stop() {
        readers.forEach(PartReader::close);
        readers.clear();
        if (feeds != null) {
            feeds.close();
            feeds = null;
        }
    }
}
