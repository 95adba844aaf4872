package io.gramme.node.replication.rebalance;

import java.util.List;

/**
 * The transfers to and from this node, as reported to operators.
 *
 * @param pending partitions in the whole cluster that have a target replica set
 * @param incoming partitions that this node is copying
 * @param retired partitions that moved away but still have data on this node
 * @param arrived partitions received since the current moves began on this node
 * @param arrivedBytes bytes received in that time
 * @param seconds the length of that time
 */
public record Transfers(
        int pending, List<Progress> incoming, List<Progress> retired, int arrived, long arrivedBytes, double seconds) {

    /** The progress of an incoming or retired partition. */
    public record Progress(int partition, String state, long receivedBytes) {}

    /** Estimates the seconds until all incoming partitions have arrived, at the rate so far; negative if unknown. */
    public long etaSeconds() {
        if (incoming.isEmpty()) {
            return 0;
        }
        return arrived == 0 ? -1 : Math.round(Math.ceil(seconds / arrived * incoming.size()));
    }
}
