/**
 * TLS building blocks for peer and client connections: certificates and keys from PEM files, the self-signed peer
 * certificate, and the choice of TLS provider. This is an adapter package that uses Netty and Vert.x.
 *
 * <p>Invariants: an error gives the file's problem and the remedy; no message ever contains a private key.
 *
 * <p>Thread rule: only values and pure functions, usable on any thread.
 */
@NullMarked
package io.gramme.node.base.tls;

import org.jspecify.annotations.NullMarked;
