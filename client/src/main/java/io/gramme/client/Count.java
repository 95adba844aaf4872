package io.gramme.client;

/**
 * The size of a bucket or a collection, or of a part of one.
 *
 * @param keys the number of plain keys that have a value
 * @param items the number of items that have a value
 * @param bytes the approximate stored size of one replica of them, including their version metadata
 */
public record Count(long keys, long items, long bytes) {}
