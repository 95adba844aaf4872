/*
 * The protocol of strong keys, for one key. docs/explanation/strong-keys.md describes the protocol, and chaos/README.md
 * the limits of this model. `check` runs the configurations in searches.txt; the names after #ifdef are its mutations.
 * The code is in the node's package replication.strong, and in PartitionTransfer and SwitchRules for moves.
 *
 * There are no channels. A message can be handled at any time after it was sent, repeatedly or never, so a step that
 * handles one only requires that it was sent. A node learns a newer ring from the first message that names it.
 */
#include "state.pml"
#include "invariants.pml"
#include "agreement.pml"
#include "operations.pml"

/* Process 0, so that the nodes are numbered from 1. */
active proctype cluster() {
  do
  :: check_invariants()
#if TARGET
  :: begin_move()
  :: switch_over()
  :: change_target()
#endif
  od
}

active [NODES] proctype node() {
  do
  EACH(BALLOTS, begin_ballot, self)
  EACH(NODES, prepare, self)
  :: write(self, false)
  EACH(RECORDS, accept, self)
#if COPIES
  EACH(RECORDS, copy, self)
#endif
#if READS
  EACH(RINGS, peek, self)
#endif
#if CRASHES
  :: fsync(self)
  :: crash(self)
#endif
#if TARGET
  :: announce_ring(self)
  EACH(NODES, take_proof, self)
#endif
#if RESTORES
  :: restore(self, NONE)
  EACH(RECORDS, restore, self)
  EACH(NODES, rejoin_prepare, self)
  EACH(NODES, rejoin_compare, self)
#endif
#if PURGES
  :: write(self, true)
  :: agree_to_purge(self)
  :: purge(self)
#endif
  od
}
