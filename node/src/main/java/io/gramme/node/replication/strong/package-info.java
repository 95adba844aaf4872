/**
 * Strong keys and locks: CASPaxos (Rystsov 2018) with one promise per partition, whose accepted values are ordinary
 * records (decisions 67 and 68). {@code StrongOperation} takes a request to a proposer, {@code KeyProposer} has batches
 * of requests chosen, {@code StrongAcceptor} votes, and {@code Rejoin} lets a node vote again after it has lost data.
 * With several regions, only the owners in the home region vote; {@code Takeover} and {@code HandoverMonitor} pass that
 * role to another region. Confined to a shard's event loop, except for {@code PromiseStore} and the monitors.
 */
@NullMarked
package io.gramme.node.replication.strong;

import org.jspecify.annotations.NullMarked;
