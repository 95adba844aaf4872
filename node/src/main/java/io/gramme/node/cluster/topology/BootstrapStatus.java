package io.gramme.node.cluster.topology;

/**
 * Why a node has no ring yet.
 *
 * @param blocked whether it will not bootstrap a cluster without an operator's command
 * @param text the explanation, with the remedy
 */
public record BootstrapStatus(boolean blocked, String text) {
    /** The status until the node begins to look for a cluster, or publishes the ring that it has stored. */
    public static final BootstrapStatus NOT_STARTED = new BootstrapStatus(false, "it is starting");
}
