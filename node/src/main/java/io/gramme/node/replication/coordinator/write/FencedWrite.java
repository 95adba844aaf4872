package io.gramme.node.replication.coordinator.write;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.quorum.Route;
import io.gramme.node.replication.coordinator.shard.ConditionFences;
import io.gramme.node.replication.coordinator.shard.Failures;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.causality.Actor;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordMarks;
import io.gramme.node.store.causality.RecordedRequest;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.ring.Key;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's side of {@link ConditionFences}, for one conditional write. Confined to the shard's event loop.
 *
 * <p>The loser of two such writes may have been stored, and its client may retry it. The retry must not succeed just
 * because the record has the first attempt. It succeeds only if no later write has missed that attempt. Such a write
 * has had the promises of a majority, so there is none if a majority still admits the attempt's own ballot. Otherwise
 * it could be on any owner but the attempt's coordinator, and all of those are read.
 */
final class FencedWrite {
    private static final int RETRY_AFTER_MILLIS = 100;

    private final RequestCheck check;
    private final Shard shard;
    private final Route route;
    private final Key key;
    /** The highest ballot that a majority has promised, or 0. */
    private long ballot;

    private boolean hasRaisedBallot;
    private boolean hasTriedFirstBallot;
    private boolean hasReadRivals;

    FencedWrite(RequestCheck check, Route route) {
        this.check = check;
        this.shard = check.write.shard();
        this.route = route;
        this.key = check.write.key();
    }

    long ballot() {
        return ballot;
    }

    /** Returns a ballot for the next read. */
    long nextBallot(KeyRecord base) {
        hasRaisedBallot = ballot != 0;
        long floor =
                Math.max(base.hlc(), shard.fences.highestRival(key, route.view().self()));
        return shard.hybridClock
                .nextTimestamp(shard.ports.clock().wallMillis(), floor)
                .hlc();
    }

    void onPromised(long promised) {
        ballot = Math.max(ballot, promised);
    }

    /** A ballot orders the write only if it is above the versions that the read has brought. */
    boolean needsBallot(@Nullable StoredRecord local, KeyRecord base) {
        boolean isOvertaken =
                base.hlc() >= ballot && (local == null || local.record().hlc() < base.hlc());
        return ballot == 0 || (isOvertaken && !hasRaisedBallot);
    }

    /** Whether an earlier attempt exists, and the owners that may hold its rival have not been read. */
    boolean needsRivals(KeyRecord base) {
        return !hasReadRivals && check.mayBeCopy() && (check.wasApplied() || check.findIn(base) != null);
    }

    /** Returns the earlier attempt's ballot or a lower one, unless it was tried or cannot be admitted; otherwise 0. */
    long takeFirstBallot(KeyRecord base) {
        RecordedRequest earlier = check.findIn(base);
        long first = earlier != null
                ? earlier.hlc()
                : RequestId.endedUpToHlc(shard.ports.clock().wallMillis());
        boolean isWorthTrying =
                !hasTriedFirstBallot && shard.fences.admits(key, route.view().self(), first);
        hasTriedFirstBallot = true;
        return isWorthTrying ? first : 0;
    }

    void onFirstBallotAdmitted() {
        hasReadRivals = true;
    }

    /** Returns a route on which only the owners that may hold a rival are usable. */
    Route takeRivals(KeyRecord base) {
        hasReadRivals = true;
        RecordedRequest earlier = check.findIn(base);
        int coordinator = earlier == null ? -1 : Actor.nodeIndex(earlier.dot().actor());
        PreferenceList all = route.preferences();
        PreferenceList rivals = new PreferenceList(
                all.current(), all.target(), all.self(), all.fallbacks(), node -> node != coordinator);
        return new Route(route.view(), route.ring(), route.partition(), rivals);
    }

    /** The level of a read to which all usable owners of a route respond. */
    static ConsistencyLevel allOf(Route rivals) {
        PreferenceList preferences = rivals.preferences();
        int owners = (int) Arrays.stream(preferences.current().toArray())
                .filter(preferences::isUsable)
                .count();
        return new ConsistencyLevel(owners, owners, false);
    }

    @Nullable
    RequestFailure refusal(KeyRecord base) {
        if (!shard.fences.admits(key, route.view().self(), ballot)) {
            String detail = "another owner has started a conditional write of this key; retry";
            return Failures.refused(Reason.QUORUM_FAILED, detail, RETRY_AFTER_MILLIS, route);
        }
        long contestedHlc = RecordMarks.of(base).contestedHlc();
        RecordedRequest earlier = contestedHlc == 0 ? null : check.findIn(base);
        boolean mayHaveLost = earlier != null
                ? earlier.hlc() <= contestedHlc
                : check.wasApplied()
                        && RequestId.mayBeRetried(
                                contestedHlc, shard.ports.clock().wallMillis());
        return mayHaveLost ? RequestCheck.tooLate("a competing write may have overridden it", route) : null;
    }
}
