package io.gramme.ring.codec;

/** Signals malformed input. It never propagates out of this package. */
final class MalformedException extends RuntimeException {
    MalformedException(String problem) {
        super(problem, null, false, false);
    }
}
