package io.gramme.node.cluster.membership;

import io.gramme.ring.Ring;

/**
 * A ring version that is decided and durable on this node.
 *
 * @param hash the hash of its encoding; two different hashes for one epoch raise an alarm
 */
public record KnownRing(Ring ring, long hash) {}
