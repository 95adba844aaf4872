package io.gramme.examples.cart;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.ItemPage;
import io.gramme.client.Items;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import io.gramme.client.SortKeys.Pair;
import io.gramme.client.WriteOptions;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stores each customer's orders as one collection. The sort key is the time of the order, followed by its id, which
 * distinguishes orders with the same time. Thread-safe.
 */
public final class Orders {
    private static final Codec<Pair<Instant, String>> TIME_AND_ID = SortKeys.pair(SortKeys.instants(), Codec.utf8());

    private final Bucket<String, Order> orders;

    /** @param articles the quantity of each article */
    public record Order(Map<String, Integer> articles) {}

    public Orders(GrammeClient client) {
        this.orders = client.bucket("customer-orders", Codec.utf8(), Codec.json(Order.class));
    }

    /** Stores an order. After a failure, repeating the call with the same arguments does not store it twice. */
    public void place(String customer, Instant time, String id, Order order) {
        WriteOptions once = WriteOptions.defaults().withRequestId(id);
        of(customer).put(new Pair<>(time, id), order, Context.none(), once);
    }

    /**
     * Returns a page of the customer's orders, newest first. It is empty only if no orders are left.
     *
     * @param cursor the cursor of the previous page, or {@code null} for the newest orders
     */
    public ItemPage<Pair<Instant, String>, Order> page(String customer, int pageSize, @Nullable String cursor) {
        Range newestFirst = Range.all().reversed().withLimit(pageSize);
        ItemPage<Pair<Instant, String>, Order> page = of(customer).range(newestFirst.withCursor(cursor));
        while (page.items().isEmpty() && page.next().isPresent()) {
            page = of(customer).range(newestFirst.withCursor(page.next().get()));
        }
        return page;
    }

    private Items<Pair<Instant, String>, Order> of(String customer) {
        return orders.items(customer, TIME_AND_ID);
    }
}
