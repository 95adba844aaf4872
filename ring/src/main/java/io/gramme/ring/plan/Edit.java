package io.gramme.ring.plan;

/** One plan edit: a requested change to the ring's members. Members are identified by node index. */
public sealed interface Edit {
    /** A node joins the ring. */
    record Join(JoiningNode joiningNode) implements Edit {}

    /** A member gives up all its partitions. */
    record Leave(int node) implements Edit {}

    /**
     * A joining node replaces a member, which leaves. With the same zone and weight, it takes exactly that member's
     * partitions; otherwise, it takes them as far as zones and balance allow.
     */
    record Replace(int node, JoiningNode joiningNode) implements Edit {}

    /** A member's weight changes, within 1..65535. */
    record Weight(int node, int weight) implements Edit {}

    /** A member moves to another failure domain. */
    record Zone(int node, String zone) implements Edit {}
}
