/**
 * Produces audit events. Every request that may change state other than values is tracked from routing to response.
 *
 * <p>Invariant: a forwarded request produces one event, on the node that serves it.
 *
 * <p>Thread rule: confined to the event loop that handles the request.
 */
@NullMarked
package io.gramme.node.api.http.audit;

import org.jspecify.annotations.NullMarked;
