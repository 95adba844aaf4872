package io.gramme.ring.plan;

/** One plan edit: a requested change to the ring's members, by node index, or to its regions, by id. */
public sealed interface Edit {
    /** An edit of an existing member. */
    sealed interface OfMember extends Edit {
        int node();
    }

    /** An edit of a whole region. */
    sealed interface OfRegion extends Edit {}

    /** An edit of a region that is in the ring. */
    sealed interface OfExistingRegion extends OfRegion {
        int region();
    }

    /** A node joins the ring. */
    record Join(JoiningNode joiningNode) implements Edit {}

    /** A member gives up all its partitions. */
    record Leave(int node) implements OfMember {}

    /**
     * A joining node replaces a member, which leaves. With the same zone and weight, it takes exactly that member's
     * partitions; otherwise, it takes them as far as zones and balance allow.
     */
    record Replace(int node, JoiningNode joiningNode) implements OfMember {}

    /** A member's weight changes, within 1..65535. */
    record SetWeight(int node, int weight) implements OfMember {}

    /** A member moves to another failure domain. */
    record SetZone(int node, String zone) implements OfMember {}

    /** A region is added and starts to fill. The same plan must let its nodes join. */
    record AddRegion(String name, int replicas) implements OfRegion {}

    /** A region's N changes. */
    record SetReplicas(int region, int n) implements OfExistingRegion {}

    /** A region gets another name. */
    record RenameRegion(int region, String name) implements OfExistingRegion {}

    /** A region becomes the home region. */
    record SetHome(int region) implements OfExistingRegion {}

    /** A region starts to leave or, if it is lost, is dropped at once with all its members. */
    record RemoveRegion(int region, boolean lost) implements OfExistingRegion {}
}
