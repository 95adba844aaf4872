package io.gramme.node.store.document;

/** A request's body is not a valid patch or document. The message is meant for the client. */
public final class InvalidPatchException extends Exception {
    private static final long serialVersionUID = 1;

    InvalidPatchException(String message) {
        super(message, null, false, false);
    }
}
