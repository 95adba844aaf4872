package io.gramme.client;

import java.util.Optional;

/**
 * The progress or the result of counting a bucket or a collection, or a part of one.
 *
 * @param keys the number of plain keys that have a value
 * @param items the number of items that have a value
 * @param bytes the approximate stored size of one replica of them, including their version metadata
 * @param next the opaque cursor from which another call can count the rest; empty once the count is complete
 */
public record Count(long keys, long items, long bytes, Optional<String> next) {}
