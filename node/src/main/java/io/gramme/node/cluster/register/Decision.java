package io.gramme.node.cluster.register;

/** The value that a register has decided. A decision is final. */
public record Decision(RegisterId id, Value value) {
    /** Whether this decision closes that register: it belongs to the same cluster and its id is not higher. */
    boolean closes(RegisterId other) {
        return id.sameCluster(other) && other.compareTo(id) <= 0;
    }
}
