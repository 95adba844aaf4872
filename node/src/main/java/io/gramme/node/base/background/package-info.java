/**
 * Background work: long-running tasks that operators monitor, and the I/O budget shared by hint delivery, repair,
 * transfers, compaction, purges, scrubs and index builds.
 *
 * <p>Invariants: work that restores missing copies always has a share of the budget, all other work has a minimum
 * rate, and every queue is bounded.
 *
 * <p>Thread rule: the budget and the tasks are confined to the control loop, which is the event loop of shard 0. Each
 * shard requests budget through its own port and receives the grants on its own loop.
 */
@NullMarked
package io.gramme.node.base.background;

import org.jspecify.annotations.NullMarked;
