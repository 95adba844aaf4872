/**
 * The wire encoding of messages, using Kryo 5.
 *
 * <p>Kryo trusts its input (Kryo issue #1282), so none of its count-reading methods are used. Every message has its own
 * serializer, permanent number and limits ({@link io.gramme.node.cluster.transport.kryo.BoundedInput}). Class names are
 * never sent, references are disabled, and an instance that has thrown is discarded (Kryo issue #1281).
 *
 * <p>Invariant: decoding allocates no more than the size of its input.
 *
 * <p>Thread rule: a codec is confined to one event loop.
 */
@NullMarked
package io.gramme.node.cluster.transport.kryo;

import org.jspecify.annotations.NullMarked;
