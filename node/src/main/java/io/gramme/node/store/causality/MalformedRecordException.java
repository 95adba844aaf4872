package io.gramme.node.store.causality;

/**
 * Thrown if bytes are not a canonical encoding: they are corrupt, truncated, from a newer release or from another
 * source. It is checked because the caller must decide whether it is a storage error or a reason to reject a peer. It
 * must never be treated as not-found.
 */
public final class MalformedRecordException extends Exception {
    /** @param description the problem, including the offending value and its byte offset */
    public MalformedRecordException(String description) {
        super(description);
    }
}
