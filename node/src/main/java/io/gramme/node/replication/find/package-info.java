/**
 * Builds secondary indexes and finds keys in them (decision 74). R owners of every partition propose candidates, and an
 * ordinary read decides each row. Confined to a shard's event loop.
 */
@NullMarked
package io.gramme.node.replication.find;

import org.jspecify.annotations.NullMarked;
