/**
 * Access tokens: authentication, permissions and rate limits. Tokens are either configured or created at runtime; the
 * latter are kept in a replicated metadata map.
 *
 * <p>Invariants: only a token's SHA-256 hash is stored; no merge makes a revoked token valid again; a cluster that has
 * had a token never allows anonymous access again.
 *
 * <p>Thread rule: the registry is confined to the control loop; a {@link
 * io.gramme.node.cluster.access.AccessTokenTable} may be read on any thread.
 */
@NullMarked
package io.gramme.node.cluster.access;

import org.jspecify.annotations.NullMarked;
