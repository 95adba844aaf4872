package io.gramme.node.replication.feed;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.FeedMessage.FeedPosition;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows one member's log for a feed. It requests the next notices only after the feed has processed the previous
 * ones, so its position never lies beyond an undelivered change. A member that is down needs no substitute: every
 * change is in the other owners' logs too. Confined to the feed's event loop.
 */
final class LogFollower {
    /** A backup needs no prompt events, so its feed collects notices instead of spending a poll on each write. */
    private static final long BACKUP_PAUSE_MILLIS = 250;

    private final FeedPorts ports;
    private final Feed feed;
    private final Member member;
    private FeedPosition position;
    private long processedUntilNanos;

    /** An end of the log that has not been reached yet. A feed that never catches up still reaches these. */
    private @Nullable Goal goal;

    private boolean hasReplied;
    private boolean reachedEnd;
    private boolean processing;
    private int failures;
    private boolean stopped;

    private record Goal(int generation, long end, long observedNanos) {}

    /** A key's live record or its entry in the purge ledger. Only the newest notice of each matters. */
    private record Subject(Key key, boolean ledger) {}

    LogFollower(FeedPorts ports, Feed feed, Member member, FeedPosition position, long processedUntilNanos) {
        this.ports = ports;
        this.feed = feed;
        this.member = member;
        this.position = position;
        this.processedUntilNanos = processedUntilNanos;
    }

    FeedPosition position() {
        return position;
    }

    /** A position before the log's first frame that still names its generation, if that is known. */
    FeedPosition beginning() {
        return position.equals(FeedPosition.BEGINNING) ? position : FeedPosition.at(position.generation(), 1);
    }

    /** A time at which the log had nothing that the feed has not processed. */
    long processedUntilNanos() {
        return processedUntilNanos;
    }

    /** Whether {@link #processedUntilNanos} comes from this log, and not from the feed's cursor. */
    boolean hasReachedEnd() {
        return reachedEnd;
    }

    /** While its notices wait for their reads, the member is not polled, so this relies on the failure detector. */
    boolean isUnresponsive() {
        ClusterView view = ports.shard().views().current();
        boolean unreachable =
                member.index() != view.selfIndex() && !view.peer(member.index()).reachable();
        return failures > 0 || (processing && unreachable);
    }

    void stop() {
        stopped = true;
    }

    /** Requests the next notices. The first request does not wait, so that the feed soon knows how far behind it is. */
    void poll() {
        if (!stopped) {
            long sentNanos = ports.nowNanos();
            ports.logs()
                    .poll(member.id(), feed.noticeRequest(position, hasReplied), reply -> onReply(reply, sentNanos));
        }
    }

    private void onReply(@Nullable Notices reply, long sentNanos) {
        if (reply == null || (isReplacedBy(reply.next()) && reply.logEnd() == Notices.NO_END)) {
            // The position keeps its generation until the member is repaired, when the extent of a restore is known.
            ports.retry(failures++, this::poll);
        } else if (isReplacedBy(reply.next())) {
            feed.checkRestores(member, reply.next(), () -> process(reply, sentNanos));
        } else {
            process(reply, sentNanos);
        }
    }

    /** Whether the member's disk has been restored or damaged since the feed last read its log. */
    boolean isReplacedBy(FeedPosition current) {
        return !position.equals(FeedPosition.BEGINNING) && current.generation() > position.generation();
    }

    private void process(Notices reply, long sentNanos) {
        if (!stopped && feed.checkReply(reply)) {
            failures = 0;
            hasReplied = true;
            ports.metrics().noticesReceived(reply.notices().size());
            Map<Subject, Notice> newest = new LinkedHashMap<>();
            // Compaction can move a ledger entry behind a later value, whose notice it must not replace.
            reply.notices().forEach(notice -> newest.put(new Subject(notice.key(), notice.context() == null), notice));
            processing = true;
            feed.reads().process(member.id(), newest.values(), () -> onProcessed(reply, sentNanos));
        }
    }

    private void onProcessed(Notices reply, long sentNanos) {
        processing = false;
        position = reply.next();
        long endNanos = Math.min(ports.nowNanos(), sentNanos + reply.endAfterMillis() * 1_000_000L);
        if (goal == null
                || goal.end == Notices.NO_END
                || goal.generation != position.generation()
                || position.position() >= reply.logEnd()) {
            goal = new Goal(position.generation(), reply.logEnd(), endNanos);
        }
        // After a gap, compaction may have moved an older change beyond the goal.
        if (position.position() >= goal.end && !position.hasGap()) {
            processedUntilNanos = goal.observedNanos;
            reachedEnd = true;
            goal = null;
        }
        if (!stopped) {
            feed.onProgress(!reply.notices().isEmpty());
            if (feed.selection().isCluster() && !reply.notices().isEmpty() && position.position() >= reply.logEnd()) {
                ports.shard().timers().schedule(BACKUP_PAUSE_MILLIS, this::poll);
            } else {
                poll();
            }
        }
    }
}
