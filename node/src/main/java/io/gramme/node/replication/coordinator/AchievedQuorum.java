package io.gramme.node.replication.coordinator;

import io.gramme.ring.Epoch;

/**
 * The replica counts that a successful request achieved.
 *
 * @param replies distinct replicas that responded before the result was returned
 * @param asked replicas that were contacted
 * @param owners how many of the replies are from owners
 * @param durable distinct nodes that acknowledged an fsync; 0 for a read
 * @param hinted acknowledgements from fallbacks that store a hint; 0 for a read
 * @param epoch the ring version that supplied the replica sets
 */
public record AchievedQuorum(int replies, int asked, int owners, int durable, int hinted, Epoch epoch) {}
