/**
 * The SDK's transport layer. This package is internal and not meant for applications.
 *
 * <p>{@link Wire} is the port for requests, time, timers and randomness, and {@link SocketWire} implements it with JDK
 * sockets. {@link NodeLoad} balances load between nodes, and {@link StoredJson} reads the stored values in a node's
 * responses.
 *
 * <p>{@code NodeConnectionPool} tracks which protocol a node offers. A {@code ClientStream} multiplexes all threads'
 * requests on one connection; without one, {@code HttpPool} uses HTTP/1.1. A change feed has an {@code HttpStream} of
 * its own. The JDK's HTTP client is not used, because it rejects
 * host names with an underscore, tries only one address per name, and cannot verify a certificate against a name when
 * it is given the address.
 *
 * <p>This is the only SDK package that reads a clock or creates I/O and timer threads. Responses and timers are
 * delivered on those threads, so callbacks must not block.
 */
@NullMarked
package io.gramme.client.transport;

import org.jspecify.annotations.NullMarked;
