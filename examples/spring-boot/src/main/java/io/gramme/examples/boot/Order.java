package io.gramme.examples.boot;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Resolver;
import java.time.Instant;
import java.util.Map;

/**
 * A customer's order.
 *
 * @param items the quantity of each item
 * @param status {@code open} or {@code shipped}
 */
public record Order(String number, Instant placed, Map<String, Integer> items, String status) {
    Order shipped() {
        return new Order(number, placed, items, "shipped");
    }

    /** Shipping is the only change, so an order has siblings only if it was shipped twice at once. */
    static Bucket<String, Order> bucket(GrammeClient gramme) {
        return gramme.bucket("orders", Codec.utf8(), Codec.json(Order.class))
                .withResolver(Resolver.merging((first, second) -> first.shipped()));
    }
}
