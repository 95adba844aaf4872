package io.gramme.client;

import java.util.List;
import java.util.Optional;

/**
 * One page of a bucket's keys, which are not sorted, or of a collection's sort keys, in the order of the range.
 *
 * @param keys the keys; may be few or none even if more pages follow, because the work per page is bounded
 * @param next the opaque cursor of the next page; empty on the last page
 * @param isComplete always true, because a page that would omit keys fails with {@link UnavailableException}
 */
public record KeyPage<K>(List<K> keys, Optional<String> next, boolean isComplete) {
    public KeyPage {
        keys = List.copyOf(keys);
    }
}
