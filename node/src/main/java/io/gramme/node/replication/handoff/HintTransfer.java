package io.gramme.node.replication.handoff;

import io.gramme.ring.Key;

/**
 * One hint in flight to one owner.
 *
 * @param node the owner's node index
 * @param record the encoded record as it was sent
 */
record HintTransfer(int node, int partition, Key key, byte[] record) {}
