package io.gramme.kafka;

import io.gramme.client.From;
import io.gramme.kafka.Feeds.CursorTooOld;
import io.gramme.kafka.Feeds.Feed;
import io.gramme.kafka.Feeds.Page;
import io.gramme.kafka.Feeds.Rejected;
import io.gramme.kafka.Feeds.Result;
import io.gramme.kafka.Feeds.Unavailable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns one part of the feed into records, such that a restart from any offset that the worker commits misses no
 * change. Not thread-safe.
 *
 * <p>The worker commits a record's offset once Kafka has acknowledged that record and all earlier ones of the same
 * source partition. A cursor covers its whole page, so only the page's last record carries it, and the others repeat
 * the previous cursor.
 *
 * <p>A part without an offset first sends its initial cursor in a heartbeat, and writes nothing else until the worker
 * has committed it. Otherwise a crash could leave keys in the topic without an offset. The next start would copy the
 * bucket again, and a key that was deleted in between would stay in the topic forever.
 */
final class PartReader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PartReader.class);
    private static final Duration COMMIT_CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(2);

    private final Settings settings;
    private final int part;
    private final Feeds feeds;
    private final Offsets offsets;
    private final Time time;
    private final Records records;

    private State state = new Closed();
    private Duration nextHeartbeat = Duration.ZERO;
    private Duration nextCommitCheck = Duration.ZERO;
    private Duration nextWarning = Duration.ZERO;

    private sealed interface State {}

    /** Waits for the first cursor of a new feed. */
    private record Starting(Feed feed) implements State {}

    /** Waits for the worker to commit the first cursor. */
    private record Committing(Page firstPage) implements State {}

    /** @param cursor the cursor of the last page */
    private record Following(Feed feed, String cursor, boolean copying) implements State {}

    private record Closed() implements State {}

    PartReader(Settings settings, int part, Feeds feeds, Offsets offsets, Time time) {
        this.settings = settings;
        this.part = part;
        this.feeds = feeds;
        this.offsets = offsets;
        this.time = time;
        this.records = new Records(settings, part, offsets);
    }

    /** @param committedCursor the cursor in the part's offset, if it has one */
    void start(@Nullable String committedCursor) {
        if (committedCursor == null) {
            enter(new Starting(feeds.open(part, settings.startsWithCopy() ? From.start() : From.now())));
        } else {
            follow(committedCursor, false);
        }
    }

    /** Returns the next records, if there are any, without waiting for the feed. */
    List<SourceRecord> poll() {
        if (state instanceof Committing committing) {
            return checkCommit(committing.firstPage());
        }
        Feed feed = feed();
        Result result = feed == null ? new Feeds.NoPage() : feed.poll();
        if (result instanceof Page page) {
            return state instanceof Following following ? onPage(following, page) : onFirstPage(page);
        }
        if (result instanceof CursorTooOld tooOld) {
            onCursorTooOld(tooOld);
        } else if (result instanceof Rejected rejected) {
            throw failure(rejected.detail());
        } else if (result instanceof Unavailable unavailable) {
            onUnavailable(unavailable);
        }
        return List.of();
    }

    /** A new connector fails, because its settings are probably wrong. One that has an offset outlasts an outage. */
    private void onUnavailable(Unavailable unavailable) {
        if (!(state instanceof Following following)) {
            throw failure(unavailable.detail());
        }
        if (isWarningDue()) {
            LOG.warn("{} cannot resume yet and keeps trying: {}", name(), unavailable.detail());
        }
        follow(following.cursor(), following.copying());
    }

    private ConnectException failure(String detail) {
        return new ConnectException(name() + " cannot be read: " + detail + ". Correct this and restart the task.");
    }

    private List<SourceRecord> onFirstPage(Page firstPage) {
        if (!firstPage.events().isEmpty()) {
            throw new IllegalStateException("the feed sent events before its first cursor");
        }
        enter(new Committing(firstPage));
        postponeWarning();
        LOG.info("{} waits for the worker to commit its first offset (offset.flush.interval.ms).", name());
        return List.of(heartbeat(firstPage));
    }

    private List<SourceRecord> checkCommit(Page firstPage) {
        if (isReached(nextCommitCheck)) {
            nextCommitCheck = time.elapsed().plus(COMMIT_CHECK_INTERVAL);
            if (firstPage.cursor().equals(offsets.committedCursors().get(part))) {
                LOG.info("{} has its first offset and starts writing.", name());
                follow(firstPage.cursor(), firstPage.copying());
                return List.of();
            }
        }
        if (isWarningDue()) {
            LOG.warn(
                    "{} still waits for the worker to commit its first offset. Check that the worker can write to"
                            + " the topic {} and that no transformation drops heartbeats.",
                    name(),
                    settings.heartbeatTopic());
        }
        return isReached(nextHeartbeat) ? List.of(heartbeat(firstPage)) : List.of();
    }

    private void follow(String cursor, boolean copying) {
        enter(new Following(feeds.open(part, From.cursor(cursor)), cursor, copying));
    }

    private List<SourceRecord> onPage(Following previous, Page page) {
        List<SourceRecord> converted = new ArrayList<>();
        int lastIndex = page.events().size() - 1;
        for (int i = 0; i <= lastIndex; i++) {
            converted.add(records.change(page.events().get(i), i == lastIndex ? page.cursor() : previous.cursor()));
        }
        boolean copyFinished = previous.copying() && !page.copying();
        if (copyFinished) {
            LOG.info("{} has read the initial copy.", name());
        }
        // Also while there are events, because a transformation may drop all their records.
        if (copyFinished || isReached(nextHeartbeat)) {
            converted.add(heartbeat(page));
        }
        state = new Following(previous.feed(), page.cursor(), page.copying());
        return converted;
    }

    private void onCursorTooOld(CursorTooOld tooOld) {
        String problem = name() + " cannot resume, because its offset is too old (" + tooOld.detail() + ").";
        if (!settings.copiesWhenTooOld()) {
            throw new ConnectException(problem + " The topic " + settings.topic() + " may lack changes. "
                    + Offsets.START_OVER_ADVICE + " Or set " + SettingDefinitions.ON_CURSOR_TOO_OLD
                    + "=copy to copy the bucket into the same topic, which then keeps the keys that were deleted in"
                    + " the meantime.");
        }
        LOG.warn(
                "{} It copies the bucket again. Keys that were deleted in the meantime stay in the topic {}.",
                problem,
                settings.topic());
        enter(new Starting(feeds.open(part, From.start())));
    }

    private SourceRecord heartbeat(Page page) {
        nextHeartbeat = time.elapsed().plus(settings.heartbeatInterval());
        return records.heartbeat(page);
    }

    private boolean isWarningDue() {
        boolean due = isReached(nextWarning);
        if (due) {
            postponeWarning();
        }
        return due;
    }

    private void postponeWarning() {
        nextWarning = time.elapsed().plus(WARNING_INTERVAL);
    }

    private boolean isReached(Duration deadline) {
        return time.elapsed().compareTo(deadline) >= 0;
    }

    /** Closes the feed of the current state. */
    private void enter(State next) {
        Feed feed = feed();
        state = next;
        if (feed != null) {
            feed.close();
        }
    }

    private @Nullable Feed feed() {
        if (state instanceof Starting starting) {
            return starting.feed();
        }
        return state instanceof Following following ? following.feed() : null;
    }

    private String name() {
        return "Part " + part + "/" + settings.partCount() + " of the bucket " + settings.bucket();
    }

    @Override
    public void close() {
        enter(new Closed());
    }
}
