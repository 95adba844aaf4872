/**
 * Reads a range of one partition's name index at quorum (decision 64). Range queries of collections and bucket lists
 * both use it. Everything runs on the event loop of the partition's shard.
 */
@NullMarked
package io.gramme.node.replication.coordinator.range;

import org.jspecify.annotations.NullMarked;
