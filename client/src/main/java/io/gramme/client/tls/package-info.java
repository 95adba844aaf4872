/**
 * Client-side TLS support: reads certificates and keys from PEM files using only the JDK, and explains handshake
 * failures. Used by the SDK and the CLI; applications configure TLS through
 * {@link io.gramme.client.GrammeClient.Builder}. Instances may be shared between threads.
 */
@NullMarked
package io.gramme.client.tls;

import org.jspecify.annotations.NullMarked;
