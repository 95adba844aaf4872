package io.gramme.client;

import java.util.List;

/**
 * A codec whose stored form can hold more than the decoded value. Buckets test for this type instead of
 * {@link JsonCodec}, which must not be loaded in an application without Jackson.
 */
interface StructuredCodec<T> extends Codec<T> {
    /** Encodes a key. The result for a given key never changes between releases. */
    byte[] encodeKey(T key);

    /**
     * Encodes a value that was derived from stored values, keeping the parts of those that decoding dropped.
     *
     * @param stored the replaced values, newest first
     */
    byte[] encodeReplacing(T value, List<byte[]> stored);
}
