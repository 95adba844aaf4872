/**
 * Quorum reads and writes, on both the coordinator and the replicas (Dynamo 2007 §4.3-4.7). Each request has one
 * operation object, which drives a pure decision core.
 *
 * <p>Invariants: W counts fsynced acknowledgements from distinct nodes in distinct owner slots. An error does not count
 * towards a quorum, and a storage error is never reported as not-found. A dot is issued only after disk space has been
 * reserved for the write. A success reports the counts achieved, and a failure reports whether the write may have taken
 * effect.
 *
 * <p>Thread rule: all work on a key runs on the event loop of the shard that owns its partition.
 */
@NullMarked
package io.gramme.node.replication.coordinator;

import org.jspecify.annotations.NullMarked;
