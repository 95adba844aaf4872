package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteReader;

/** The {@link ByteReader} for records and the messages that carry them. It returns values without copying them. */
public final class ByteSource extends ByteReader<MalformedRecordException> {
    private final byte[] bytes;

    public ByteSource(byte[] bytes, int from) {
        this(bytes, from, bytes.length);
    }

    public ByteSource(byte[] bytes, int from, int end) {
        super(bytes, from, end, MalformedRecordException::new);
        this.bytes = bytes;
    }

    /** Reads a slice of the array without copying it. */
    public ValueBytes slice(int length) throws MalformedRecordException {
        return ValueBytes.of(bytes, skip(length), length);
    }
}
