package io.gramme.client;

import java.util.List;
import java.util.Optional;

/**
 * One page of a range query.
 *
 * @param items the items in the order of the range; may be fewer than the limit, or none, even if more pages follow,
 *     because the work per page is bounded
 * @param next the opaque cursor for {@link Range#withCursor}; empty on the last page
 */
public record ItemPage<S, V>(List<Item<S, V>> items, Optional<String> next) {
    public ItemPage {
        items = List.copyOf(items);
    }

    /** Returns the {@linkplain Item#value() value} of each item. */
    public List<V> values() {
        return items.stream().map(Item::value).toList();
    }
}
