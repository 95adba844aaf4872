/**
 * The request and response abstraction, and the parts that both ports share: JSON, problem documents, headers, queries
 * and authentication.
 *
 * <p>Thread rule: an exchange is confined to the event loop of its connection.
 */
@NullMarked
package io.gramme.node.api.http.exchange;

import org.jspecify.annotations.NullMarked;
