package io.gramme.node.causality;

/**
 * The result of decoding a client's encoded context. Every outcome except {@link Valid} is rejected with 400
 * {@code invalid-context}.
 */
public sealed interface TokenOutcome {
    /** Issued by this cluster for this key. */
    record Valid(CausalContext context) implements TokenOutcome {}

    /** Not an encoded context in a known format version. */
    record Malformed(String reason) implements TokenOutcome {}

    /** Well-formed, but not signed with a currently valid secret. */
    record Forged() implements TokenOutcome {}

    /** Issued for another key. */
    record OtherKey() implements TokenOutcome {}
}
