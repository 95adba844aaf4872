package io.gramme.node.replication.feed;

import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.transport.FeedMessage.Notice;
import io.gramme.node.cluster.transport.FeedMessage.Notices;
import io.gramme.node.cluster.transport.FeedMessage.Place;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows one member's log for a feed. It requests the next notices only after the feed has passed the previous ones,
 * so its place never lies beyond an undelivered change. A member that is down needs no substitute: every change is in
 * the other owners' logs too. Confined to the feed's event loop.
 */
final class LogFollower {
    private final FeedPorts ports;
    private final Feed feed;
    private final Member member;
    private Place place;
    private long passedNanos;

    /** An end of the log that has not been reached yet. A feed that never catches up still reaches these. */
    private @Nullable Goal goal;

    private boolean hasReplied;
    private boolean reachedAnEnd;
    private boolean passing;
    private int failures;
    private boolean stopped;

    private record Goal(int generation, long end, long nanos) {}

    /** A key's live record or its entry in the purge ledger. Only the newest notice of each matters. */
    private record Subject(Key key, boolean ledger) {}

    LogFollower(FeedPorts ports, Feed feed, Member member, Place place, long passedNanos) {
        this.ports = ports;
        this.feed = feed;
        this.member = member;
        this.place = place;
        this.passedNanos = passedNanos;
    }

    Place place() {
        return place;
    }

    /** A place before the log's first frame that still names its generation, if that is known. */
    Place beginning() {
        return place.equals(Place.BEGINNING) ? place : Place.at(place.generation(), 1);
    }

    /** A time at which the log had nothing that the feed has not passed. */
    long passedNanos() {
        return passedNanos;
    }

    /** Whether {@link #passedNanos} comes from this log, and not from the feed's cursor. */
    boolean hasReachedAnEnd() {
        return reachedAnEnd;
    }

    /** While its notices wait for their reads, the member is not polled, so the failure detector must tell. */
    boolean isSilent() {
        ClusterView view = ports.shard().views().current();
        boolean unreachable =
                member.index() != view.selfIndex() && !view.peer(member.index()).reachable();
        return failures > 0 || (passing && unreachable);
    }

    void stop() {
        stopped = true;
    }

    /** Requests the next notices. The first request does not wait, so that the feed soon knows how far behind it is. */
    void poll() {
        if (!stopped) {
            long sentNanos = ports.nowNanos();
            ports.logs().poll(member.id(), feed.noticeRequest(place, hasReplied), reply -> onReply(reply, sentNanos));
        }
    }

    private void onReply(@Nullable Notices reply, long sentNanos) {
        if (reply == null || (isReplacedBy(reply.next()) && reply.end() == Notices.NO_END)) {
            // The place keeps its generation until the member is repaired, when the extent of a restore is known.
            ports.retry(failures++, this::poll);
        } else if (isReplacedBy(reply.next())) {
            feed.checkRestores(member, reply.next(), () -> pass(reply, sentNanos));
        } else {
            pass(reply, sentNanos);
        }
    }

    /** Whether the member's disk has been restored or damaged since the feed last read its log. */
    boolean isReplacedBy(Place now) {
        return !place.equals(Place.BEGINNING) && now.generation() > place.generation();
    }

    private void pass(Notices reply, long sentNanos) {
        if (!stopped && feed.accepts(reply)) {
            failures = 0;
            hasReplied = true;
            ports.metrics().noticed(reply.notices().size());
            Map<Subject, Notice> newest = new LinkedHashMap<>();
            // Compaction can move a ledger entry behind a later value, whose notice it must not replace.
            reply.notices().forEach(notice -> newest.put(new Subject(notice.key(), notice.context() == null), notice));
            passing = true;
            feed.reads().pass(member.id(), newest.values(), () -> onPassed(reply, sentNanos));
        }
    }

    private void onPassed(Notices reply, long sentNanos) {
        passing = false;
        place = reply.next();
        long endNanos = Math.min(ports.nowNanos(), sentNanos + reply.endAfterMillis() * 1_000_000L);
        if (goal == null
                || goal.end == Notices.NO_END
                || goal.generation != place.generation()
                || place.position() >= reply.end()) {
            goal = new Goal(place.generation(), reply.end(), endNanos);
        }
        // After a gap, compaction may have moved an older change beyond the goal.
        if (place.position() >= goal.end && !place.hasGap()) {
            passedNanos = goal.nanos;
            reachedAnEnd = true;
            goal = null;
        }
        if (!stopped) {
            feed.onProgress(!reply.notices().isEmpty());
            poll();
        }
    }
}
