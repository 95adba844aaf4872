package io.gramme.client;

import java.util.List;
import java.util.Optional;

/**
 * One page of a find.
 *
 * @param rows the rows in the order of the index; may be fewer than the limit, or none, even if more pages follow
 * @param next the opaque cursor for {@link Match#withCursor}; empty on the last page
 */
public record RowPage<K, V>(List<Row<K, V>> rows, Optional<String> next) {
    public RowPage {
        rows = List.copyOf(rows);
    }

    /** Returns the {@linkplain Row#value() value} of each row. */
    public List<V> values() {
        return rows.stream().map(Row::value).toList();
    }
}
