package io.gramme.ring.codec;

/** The result of decoding. */
public sealed interface Decoded<T> {
    record Valid<T>(T value) implements Decoded<T> {}

    /** @param problem a description of the error, for logging */
    record Invalid<T>(String problem) implements Decoded<T> {}
}
