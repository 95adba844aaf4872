/**
 * Fills the name index of stores that were written below feature level 4 (decision 64). Confined to a shard's event
 * loop.
 */
@NullMarked
package io.gramme.node.replication.names;

import org.jspecify.annotations.NullMarked;
