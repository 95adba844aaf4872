package io.gramme.gossip;

import java.io.Serial;

/** Signals an invalid message. Used only inside the codecs; has no stack trace, so it is cheap to throw. */
final class MalformedException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    MalformedException(String message) {
        super(message, null, false, false);
    }
}
