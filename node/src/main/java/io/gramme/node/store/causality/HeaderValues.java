package io.gramme.node.store.causality;

/**
 * The summary of a record that the store keeps in its index.
 *
 * @param versionHash see {@link KeyRecord#versionHash}
 * @param onlyTombstones whether no version holds a value
 * @param lww whether the record keeps only its newest version
 * @param hlc the highest timestamp among the versions, or 0 if there are none
 * @param expiryMillis the earliest expiry among the versions, or 0 for none
 */
public record HeaderValues(long versionHash, boolean onlyTombstones, boolean lww, long hlc, long expiryMillis) {}
