/**
 * The replicated definitions of secondary indexes. The registry is confined to the control loop, and publishes an
 * immutable copy to every shard.
 */
@NullMarked
package io.gramme.node.cluster.indexes;

import org.jspecify.annotations.NullMarked;
