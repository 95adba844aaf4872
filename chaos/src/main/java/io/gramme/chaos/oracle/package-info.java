/**
 * Checks the simulated cluster's guarantees to its clients. The oracle records every attempted write with its context,
 * and every dot that a node sent or returned. From these it derives which versions a key may and must hold.
 *
 * <p>It does not model quorums, hints or repair. Its invariants are that a dot always identifies one write, that a
 * version disappears only when a write that has seen it replaces it, and that an acknowledged write survives until
 * then. It is based on the kv679 oracle (riak_kv, eqc/kv679_eqc.erl), extended with unknown outcomes, LWW, expiry and
 * request ids. {@link PaginationCheck} applies it to ranges and lists, and {@link NameIndexAudit} checks the name
 * index.
 *
 * <p>Thread rule: confined to the simulation's thread.
 */
@NullMarked
package io.gramme.chaos.oracle;

import org.jspecify.annotations.NullMarked;
