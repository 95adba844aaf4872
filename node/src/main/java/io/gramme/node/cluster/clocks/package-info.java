/**
 * A common time for all nodes: samples the peers' wall clocks and corrects the local clock with them.
 *
 * <p>Invariant: a single wrong clock, local or remote, neither expires values nor decides which write is the last.
 *
 * <p>Thread rule: each shard polls its peers on its own event loop; the corrected clock may be read on any thread.
 */
@NullMarked
package io.gramme.node.cluster.clocks;

import org.jspecify.annotations.NullMarked;
