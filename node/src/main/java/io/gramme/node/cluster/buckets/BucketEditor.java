package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.Deadline;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Reads and changes bucket settings. Call it on a shard's event loop; callbacks run on the same loop. */
public interface BucketEditor {
    /** A bucket and its settings. */
    record Entry(byte[] bucket, BucketSettings settings) {}

    /** The result of a change. */
    sealed interface EditResult {}

    /**
     * The change is in effect on all nodes except the pending ones.
     *
     * @param created the bucket had no settings before
     * @param settings the settings now in effect
     * @param pending names of the nodes that have not acknowledged the change: dead, unreachable or slow
     */
    record Saved(boolean created, BucketSettings settings, List<String> pending) implements EditResult {
        public Saved {
            pending = List.copyOf(pending);
        }
    }

    /** The change is invalid, or a concurrent change has replaced it. */
    record Refused(String reason) implements EditResult {}

    /** The change needs a feature level that the cluster has not reached. */
    record NeedsUpgrade(String reason) implements EditResult {}

    /** This node's disk is full. The change may take effect once space is available. */
    record AwaitingDiskSpace() implements EditResult {}

    /** Nothing was changed, because the deadline had passed. */
    record Late() implements EditResult {}

    /** The bucket was dropped, so its settings can no longer change. */
    record Dropped() implements EditResult {}

    /** The bucket is protected, and the described change could not be reversed. */
    record Protected(String change) implements EditResult {}

    /** The change would set {@code siblings} to {@code lww} or {@code merge}, and may not discard siblings. */
    record NeedsConsent() implements EditResult {}

    /** Returns the buckets that have settings, sorted by name in unsigned byte order. */
    List<Entry> list();

    /** Returns the names of the buckets whose setting {@code expiryEvents} is true. */
    default List<byte[]> bucketsWithExpiryEvents() {
        return list().stream()
                .filter(entry -> Boolean.TRUE.equals(entry.settings().expiryEvents()))
                .map(Entry::bucket)
                .toList();
    }

    /**
     * A change of a bucket's settings.
     *
     * @param explicit settings that supersede earlier changes at other nodes, even if their values here stay the same
     * @param change maps the current settings to the new ones, except for the policy; runs on the control loop, so that no concurrent change is lost
     * @param policy the new values of settings of the policy
     * @param mayDiscardSiblings whether the caller has consented to a setting that leaves one value of each key, or the
     *     bucket is known to have no keys
     */
    record Edit(
            Set<BucketSetting> explicit,
            UnaryOperator<BucketSettings> change,
            Map<BucketPolicy.Setting, Long> policy,
            boolean mayDiscardSiblings) {}

    /** Changes a bucket's settings. Refused if it would change {@code siblings} once set, or if too many buckets have settings. */
    void edit(byte[] bucket, Edit edit, Deadline deadline, Consumer<EditResult> onEdited);

    /** Like {@link #edit}, without a change of the policy, and with consent to discard siblings. */
    default void change(
            byte[] bucket,
            Set<BucketSetting> explicit,
            UnaryOperator<BucketSettings> change,
            Deadline deadline,
            Consumer<EditResult> onEdited) {
        edit(bucket, new Edit(explicit, change, Map.of(), true), deadline, onEdited);
    }

    /** Changes only the settings whose values differ from this node's. */
    default void change(
            byte[] bucket, UnaryOperator<BucketSettings> change, Deadline deadline, Consumer<EditResult> onEdited) {
        change(bucket, Set.of(), change, deadline, onEdited);
    }

    /** Replaces the bucket's settings. */
    default void replace(byte[] bucket, BucketSettings settings, Deadline deadline, Consumer<EditResult> onEdited) {
        change(bucket, BucketSetting.ALL, before -> settings, deadline, onEdited);
    }

    /** Resets all settings except {@code siblings} and the policy. Keys are not affected. */
    void reset(byte[] bucket, Deadline deadline, Consumer<EditResult> onEdited);
}
