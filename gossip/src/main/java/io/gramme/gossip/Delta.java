package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/**
 * A membership change for dissemination: the state of one process in one incarnation.
 *
 * @param profile the process's own description if the state is alive, or else null
 * @param accuser the source: the node itself for alive and left, or else the member that suspects it or declared it
 *     dead
 */
record Delta(
        ProcessId process,
        long incarnation,
        MemberState state,
        @Nullable Profile profile,
        NodeId accuser) {
    /** The description that a process publishes about itself. */
    record Profile(MemberMetadata meta, DiskWatermarks marks) {}

    Delta {
        Bounds.require(incarnation >= 0, "the incarnation must not be negative");
        Bounds.require(
                (profile != null) == (state == MemberState.ALIVE),
                "a delta must have a profile if and only if it is alive");
    }

    static Delta alive(ProcessId process, long incarnation, Profile profile) {
        return new Delta(process, incarnation, MemberState.ALIVE, profile, process.node());
    }

    static Delta accusation(ProcessId process, long incarnation, MemberState state, NodeId accuser) {
        return new Delta(process, incarnation, state, null, accuser);
    }

    NodeId node() {
        return process.node();
    }
}
