package io.gramme.node.store.storage.engine;

import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogDamage;

/**
 * Receives the engine's reports of damage, after which the node raises its generation. Called from any of the engine's
 * threads.
 */
public interface EngineEvents {
    /** Ignores all events. */
    EngineEvents NONE = new EngineEvents() {
        @Override
        public void onLogDamage(LogDamage damage) {}

        @Override
        public void onIndexDamage(int group, IndexDamage damage) {}
    };

    /**
     * A durable range of the log is unreadable. The affected keys are unknown, so every partition needs repair, and
     * until then this node's not-found does not count towards R.
     */
    void onLogDamage(LogDamage damage);

    /**
     * Part of a group's index is unreadable. Its keys are reported as unreadable until the next start rebuilds the
     * group's index from the log. Reported once per page.
     *
     * @param group the affected index group (partition mod 16)
     */
    void onIndexDamage(int group, IndexDamage damage);

    /** Recovery has found a group's index unusable, and rebuilds it from the log, so its keys stay readable. */
    default void onIndexRebuild(int group, IndexDamage cause) {
        onIndexDamage(group, cause);
    }

    /**
     * A segment's file is missing or too short. The index still lists its keys, so none of them can be taken for absent.
     *
     * @param state what has happened to the file, as a predicate
     */
    default void onSegmentLost(int segment, String state) {
        onLogDamage(new LogDamage(segment, 0, 0, "the segment " + state));
    }

    /** Another program has deleted a segment's file. Nothing is lost if the node runs until it has copied the records. */
    default void onSegmentDeleted(int segment) {}

    /** Recovery is about to read the next segment. Called on the thread that opens the engine. */
    default void onRecovery(RecoveryProgress progress) {}

    /** The disk has filled up, or has free space again. */
    default void onDiskSpace(DiskSpaceState diskSpace) {}
}
