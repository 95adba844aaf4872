package io.gramme.node.cluster.topology;

/**
 * Why a node has no ring yet.
 *
 * @param held whether it will not bootstrap a cluster without an operator's command
 * @param text the explanation, with the remedy
 */
public record BootstrapStatus(boolean held, String text) {
    static final BootstrapStatus STARTING = new BootstrapStatus(false, "it is bootstrapping or joining the cluster");
}
