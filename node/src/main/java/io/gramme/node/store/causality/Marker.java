package io.gramme.node.store.causality;

/**
 * The actor marker: the actor under which this node may continue to issue dots for a key. It is stored beside the
 * record and never sent. Only writes that this node coordinates set it, and it is valid only for one start number and
 * generation.
 *
 * @param actor packed; see {@link Actor}
 * @param run the start number of the process that wrote the marker
 */
public record Marker(long actor, long run) {}
