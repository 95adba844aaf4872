package io.gramme.node.store.storage;

import static io.gramme.node.store.storage.ReplicaUse.BASE_WRITE;
import static io.gramme.node.store.storage.ReplicaUse.CONFIRM_PURGE;
import static io.gramme.node.store.storage.ReplicaUse.SEND_RECORDS;
import static io.gramme.node.store.storage.ReplicaUse.SERVE_RECORD;
import static io.gramme.node.store.storage.ReplicaUse.WITNESS;

import java.util.Arrays;

/**
 * The states of a node's copy of a partition, with the uses that each allows. A copy can be in several states at once,
 * and all of them must then allow a use. {@code ARCHITECTURE.md} shows this table. Pure.
 */
public enum ReplicaState {
    /** The copy holds every write that this node has acknowledged, and no purged version. */
    TRUSTED(ReplicaUse.values()),
    /** The node is waiting for its first peer response, or for a new generation because its disk is an old copy. */
    STARTING(),
    /** The node has just started, and further peers may still report that its disk is an old copy. */
    UNCONFIRMED(SERVE_RECORD, BASE_WRITE),
    /** Records from an earlier ownership have not been handed off or reinstated yet. */
    UNSETTLED(SERVE_RECORD, BASE_WRITE, SEND_RECORDS, CONFIRM_PURGE, WITNESS),
    /** Part of the log was lost, but not replayed. The remaining records are valid, but keys may be missing. */
    DAMAGED(SERVE_RECORD, BASE_WRITE, SEND_RECORDS, CONFIRM_PURGE, WITNESS),
    /** The copy is from a backup or a damaged replay, and may hold records that were purged since. */
    UNCHECKED(),
    /** The copy's purged records are quarantined, but it still lacks newer writes. */
    CHECKED(BASE_WRITE, SEND_RECORDS, CONFIRM_PURGE, WITNESS);

    private final int allowedUseMask;

    ReplicaState(ReplicaUse... uses) {
        this.allowedUseMask = Arrays.stream(uses).mapToInt(ReplicaState::bit).sum();
    }

    public boolean allows(ReplicaUse use) {
        return (allowedUseMask & bit(use)) != 0;
    }

    @SuppressWarnings("EnumOrdinal") // the bits are never stored or sent
    private static int bit(ReplicaUse use) {
        return 1 << use.ordinal();
    }
}
