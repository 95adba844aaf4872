package io.gramme.node.replication.coordinator.relay;

/** Sends one shard's writes to the other regions. Confined to the shard's event loop. */
public final class Relays {
    RelayLog log = RelayLog.NONE;

    /** Sets the recipient of reports on relays. Call before serving. */
    public void reportTo(RelayLog next) {
        log = next;
    }
}
