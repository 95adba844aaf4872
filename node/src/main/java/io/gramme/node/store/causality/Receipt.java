package io.gramme.node.store.causality;

/**
 * The response to one request for a strong key, kept so that a retry gets the same response.
 *
 * @param fingerprint a hash of the request's id and command
 * @param version the version that the request created; for a refusal, a timestamp that only orders the receipt
 * @param actor the actor of that version's dot
 * @param resultCode 0 if the request was applied, otherwise the code of its refusal; at most 63
 * @param sumOrToken the sum of an add or the token of a lease; otherwise 0
 */
public record Receipt(long fingerprint, long version, long actor, int resultCode, long sumOrToken) {}
