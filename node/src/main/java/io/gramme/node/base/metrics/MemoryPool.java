package io.gramme.node.base.metrics;

/** A part of the node's memory budget. Each has a limit of its own, so that no kind of traffic can displace another. */
public enum MemoryPool implements Label {
    /** What the next three pools would count for a small request. */
    SMALL("small"),
    /** Request bodies, and what is parsed from them. */
    UPLOADS("uploads"),
    /** The stored records that this node reads or changes as a coordinator. */
    RECORDS("records"),
    /** The results of reads, and unsent responses. */
    READS("reads"),
    /** Peers' messages, until they have a reply. */
    PEER_INPUT("peer_input"),
    /** Queued messages to peers, and the records that this node loads as a replica. */
    PEER_OUTPUT("peer_output"),
    /** Writes that other regions have not acknowledged. */
    RELAYS("relays");

    private final String text;

    MemoryPool(String text) {
        this.text = text;
    }

    public boolean isForPeers() {
        return compareTo(PEER_INPUT) >= 0;
    }

    @Override
    public String text() {
        return text;
    }
}
