package io.gramme.node.store.causality;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A shared slice of a byte array, which lets a record be decoded without copying its values. The array must not be
 * modified.
 */
public final class ValueBytes {
    /** The empty slice. */
    public static final ValueBytes EMPTY = new ValueBytes(new byte[0], 0, 0);

    private final byte[] array;
    private final int offset;
    private final int length;

    private ValueBytes(byte[] array, int offset, int length) {
        this.array = array;
        this.offset = offset;
        this.length = length;
    }

    /** Wraps the whole array without copying it. */
    public static ValueBytes of(byte[] array) {
        return array.length == 0 ? EMPTY : new ValueBytes(array, 0, array.length);
    }

    /** Wraps part of an array without copying it. */
    public static ValueBytes of(byte[] array, int offset, int length) {
        if (offset < 0 || length < 0 || length > array.length - offset) {
            throw new IllegalArgumentException(
                    "slice " + offset + "+" + length + " of an array of " + array.length + " bytes");
        }
        return length == 0 ? EMPTY : new ValueBytes(array, offset, length);
    }

    /** Encodes text as UTF-8. */
    public static ValueBytes of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The backing array, which must not be modified. */
    public byte[] array() {
        return array;
    }

    /** The start of the slice in {@link #array()}. */
    public int offset() {
        return offset;
    }

    /** The length in bytes. */
    public int length() {
        return length;
    }

    /** Copies the slice into a new array. */
    public byte[] toByteArray() {
        return Arrays.copyOfRange(array, offset, offset + length);
    }

    /** Compares lexicographically, treating bytes as unsigned. */
    int compare(ValueBytes other) {
        return Arrays.compareUnsigned(
                array, offset, offset + length, other.array, other.offset, other.offset + other.length);
    }

    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof ValueBytes bytes
                        && length == bytes.length
                        && Arrays.equals(
                                array, offset, offset + length, bytes.array, bytes.offset, bytes.offset + length));
    }

    @Override
    public int hashCode() {
        int hash = 1;
        for (int i = offset; i < offset + length; i++) {
            hash = 31 * hash + array[i];
        }
        return hash;
    }

    /** Decodes the bytes as UTF-8, for use in messages. */
    @Override
    public String toString() {
        return new String(array, offset, length, StandardCharsets.UTF_8);
    }
}
