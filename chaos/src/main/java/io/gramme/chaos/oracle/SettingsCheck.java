package io.gramme.chaos.oracle;

import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.RecordCodec;
import java.util.Objects;

/** Checks that a bucket's settings have their effect on the requests that rely on them. */
public final class SettingsCheck {
    private final Oracle oracle;
    private final ResponderTracker responderTracker;
    private final int maxRecordBytes;

    public SettingsCheck(Oracle oracle, ResponderTracker responderTracker, int maxRecordBytes) {
        this.maxRecordBytes = maxRecordBytes;
        this.oracle = oracle;
        this.responderTracker = responderTracker;
    }

    /** Call when a write is sent. Until it is acknowledged, it may be executed under any later settings. */
    public void onSent(LogicalWrite write) {
        write.setMayGetTtl(
                () -> responderTracker.buckets().allSettings(write.key()).any(BucketHistory::hasTtl));
    }

    /** Call after the oracle has recorded the result. */
    public void onResult(LogicalWrite write, WriteResult result) {
        BucketHistory.PossibleSettings settings =
                responderTracker.buckets().settingsSince(write.key(), write.startNanos());
        if (write.content().tombstone()) {
            return;
        }
        if (result instanceof WriteResult.Written written) {
            checkTtl(write, written, settings);
        } else if (((RequestFailure) result).reason() == RequestFailure.Reason.CONTEXT_REQUIRED
                && (write.context() != null || !settings.any(bucket -> Boolean.TRUE.equals(bucket.requireContext())))) {
            oracle.reportProblem(write + " of " + write.key() + " was refused for lack of a context under " + settings);
        } else if (((RequestFailure) result).reason() == RequestFailure.Reason.VALUE_TOO_LARGE
                && !mayExceedRecordLimit(write)
                && settings.all(bucket ->
                        write.content().value().length() <= Objects.requireNonNullElse(bucket.maxValueBytes(), 0))) {
            oracle.reportProblem(write + " of " + write.key() + " was refused as too large under " + settings);
        }
    }

    /** Whether the versions that the write leaves could fill a record, which no bucket setting overrides. */
    private boolean mayExceedRecordLimit(LogicalWrite write) {
        long existingBytes = oracle.history(write.key()).dots().stream()
                .filter(seen -> !write.contextCovers(seen.dot()))
                .mapToLong(seen -> RecordCodec.sizeBound(seen.sibling().content()))
                .sum();
        return existingBytes + RecordCodec.sizeBound(write.content()) > maxRecordBytes;
    }

    private void checkTtl(LogicalWrite write, WriteResult.Written written, BucketHistory.PossibleSettings settings) {
        if (!write.isIndeterminate() && !settings.any(BucketHistory::hasTtl)) {
            write.setMayGetTtl(() -> false);
        }
        for (ObservedDot seen : oracle.history(write.key()).dots()) {
            if (seen.dot().equals(written.dot())
                    && write.content().expiryMillis() == 0
                    && settings.all(bucket -> BucketHistory.hasTtl(bucket) != seen.isPurgeable())) {
                oracle.reportProblem(write + " of " + write.key() + " has the expiry "
                        + seen.sibling().content().expiryMillis() + " under " + settings);
            }
        }
    }

    /** Checks the counts of a successful request in its coordinator's region. */
    public void checkQuorum(
            String region, ResponderTracker.RequestedQuorum requested, AchievedQuorum achieved, long startNanos) {
        int replicas = responderTracker.smallestReplicaSet(region, requested.key(), achieved);
        BucketHistory.PossibleSettings settings = responderTracker.buckets().settingsSince(requested.key(), startNanos);
        ResponderTracker.RequestedQuorum weakest = settings.weakestQuorum(requested, replicas);
        boolean strict = settings.all(bucket -> Boolean.FALSE.equals(bucket.sloppy()));
        int owners = strict ? weakest.repliesNeeded(replicas) : weakest.ownersNeeded(replicas);
        if (achieved.replies() < weakest.repliesNeeded(replicas) || achieved.owners() < owners) {
            oracle.reportProblem("the request " + requested + " succeeded with " + achieved + " under " + settings);
        }
    }
}
