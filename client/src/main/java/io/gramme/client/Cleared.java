package io.gramme.client;

import java.util.Optional;

/**
 * The progress or the result of clearing a bucket or a collection.
 *
 * @param deleted the number of plain keys and items that this call has deleted so far; it omits those of a step that
 *     failed and was retried, and those whose first delete missed its quorum
 * @param next the opaque cursor from which another call can resume; empty once the clear is complete
 */
public record Cleared(long deleted, Optional<String> next) {}
