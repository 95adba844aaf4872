/**
 * Lists a bucket's keys by merging the scans of R owners of each partition. Thread rule: confined to the shard's event
 * loop.
 */
@NullMarked
package io.gramme.node.replication.coordinator.list;

import org.jspecify.annotations.NullMarked;
