package io.gramme.client;

/**
 * The opaque causal context of a read or write. A write that passes it back replaces exactly the versions that it
 * covers. A context is valid only for the key that it came from.
 *
 * @param token the encoded context as returned by the server; empty for {@link #none()}
 */
public record Context(String token) {
    private static final Context NONE = new Context("");

    /** Returns the empty context. A write with it becomes a sibling of any existing value. */
    public static Context none() {
        return NONE;
    }

    /** Returns whether this is the empty context. */
    public boolean isNone() {
        return token.isEmpty();
    }
}
