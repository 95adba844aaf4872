package io.gramme.ring;

/** A member's state in the ring. Liveness is tracked separately, by the failure detector. */
public enum MemberState {
    /** Active: the member may own partitions. */
    SEATED,
    /** Removed by a committed plan. The member serves its current partitions until they switch. */
    LEAVING,
    /** Abandoned by {@code cluster recover}. Listed as an owner until the next plan, but rejected if it returns. */
    LOST
}
