package io.gramme.node.store.causality;

/**
 * The result of decoding a client's encoded context. Every outcome except {@link Valid} is rejected with 400
 * {@code invalid-context}.
 */
public sealed interface DecodedContext {
    /** Issued by this cluster for this key. */
    record Valid(CausalContext context) implements DecodedContext {}

    /** Not an encoded context in a known format version. */
    record Malformed(String reason) implements DecodedContext {}

    /** Well-formed, but not signed with a currently valid secret. */
    record Forged() implements DecodedContext {}

    /** Issued for another key. */
    record OtherKey() implements DecodedContext {}
}
