package io.gramme.gossip;

/**
 * This process's view of one member.
 *
 * @param process the member's latest known process
 * @param incarnation raised only by the member itself, starting from 0 in each process
 * @param state the state according to this process
 * @param meta the description that the member published in that incarnation
 * @param marks the highest observed marks
 * @param stateSinceMillis the time when the state began, on the clock of the {@code now} arguments
 * @param link the state of the link between the member and this process
 * @param unresponsive whether a ping had no response on any route and no packet has arrived from the member after it;
 *     this can be true long before the member is suspected or declared dead
 */
public record MemberView(
        ProcessId process,
        long incarnation,
        MemberState state,
        MemberMetadata meta,
        DiskWatermarks marks,
        long stateSinceMillis,
        LinkState link,
        boolean unresponsive) {
    /** The member's node id. */
    public NodeId node() {
        return process.node();
    }
}
