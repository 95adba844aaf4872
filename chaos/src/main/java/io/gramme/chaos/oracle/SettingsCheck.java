package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import java.util.Objects;

/** Checks that a bucket's settings have their effect on the requests that rely on them. */
public final class SettingsCheck {
    private final Oracle oracle;
    private final Reaches reaches;

    public SettingsCheck(Oracle oracle, Reaches reaches) {
        this.oracle = oracle;
        this.reaches = reaches;
    }

    /** Call when a write is sent. Until it is acknowledged, it may be executed under any later settings. */
    public void onSent(LogicalWrite write) {
        write.mayGetTtl(() -> reaches.buckets().ever(write.key()).any(BucketHistory::hasTtl));
    }

    /** Call after the oracle has recorded the result. */
    public void onResult(LogicalWrite write, WriteResult result) {
        BucketHistory.Possible settings = reaches.buckets().since(write.key(), write.startNanos());
        if (write.content().tombstone()) {
            return;
        }
        if (result instanceof WriteResult.Written written) {
            checkTtl(write, written, settings);
        } else if (((RequestFailure) result).reason() == RequestFailure.Reason.CONTEXT_REQUIRED
                && (write.context() != null || !settings.any(bucket -> Boolean.TRUE.equals(bucket.requireContext())))) {
            oracle.problem(write + " of " + write.key() + " was refused for lack of a context under " + settings);
        } else if (((RequestFailure) result).reason() == RequestFailure.Reason.VALUE_TOO_LARGE
                && settings.all(bucket ->
                        write.content().value().length() <= Objects.requireNonNullElse(bucket.maxValueBytes(), 0))) {
            oracle.problem(write + " of " + write.key() + " was refused as too large under " + settings);
        }
    }

    private void checkTtl(LogicalWrite write, WriteResult.Written written, BucketHistory.Possible settings) {
        if (!write.isIndeterminate() && !settings.any(BucketHistory::hasTtl)) {
            write.mayGetTtl(() -> false);
        }
        for (SeenDot seen : oracle.history(write.key()).dots()) {
            if (seen.dot().equals(written.dot())
                    && write.content().expiryMillis() == 0
                    && settings.all(bucket -> BucketHistory.hasTtl(bucket) != seen.isMortal())) {
                oracle.problem(write + " of " + write.key() + " has the expiry "
                        + seen.sibling().content().expiryMillis() + " under " + settings);
            }
        }
    }

    /** Checks the counts of a successful request in its coordinator's region. */
    public void checkQuorum(String region, Reaches.Named named, AchievedQuorum achieved, long startNanos) {
        int replicas = reaches.smallestReplicaSet(region, named.key(), achieved);
        BucketHistory.Possible settings = reaches.buckets().since(named.key(), startNanos);
        Reaches.Named weakest = settings.weakest(named, replicas);
        boolean strict = settings.all(bucket -> Boolean.FALSE.equals(bucket.sloppy()));
        int owners = strict ? weakest.needed(replicas) : weakest.primaries(replicas);
        if (achieved.replies() < weakest.needed(replicas) || achieved.owners() < owners) {
            oracle.problem("the request " + named + " succeeded with " + achieved + " under " + settings);
        }
    }
}
