package io.gramme.examples.boot;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.ItemPage;
import io.gramme.client.Items;
import io.gramme.client.Outcome;
import io.gramme.client.Range;
import io.gramme.client.SortKeys;
import io.gramme.client.SortKeys.Pair;
import jakarta.servlet.http.HttpSession;
import java.security.Principal;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {
    private final Prices prices;
    private final Stock stock;
    private final Baskets baskets;
    private final Bucket<String, Order> orders;

    /** @param next the cursor of the next page, or {@code null} on the last one */
    record OrderPage(List<Order> orders, @Nullable String next) {}

    ShopController(Prices prices, Stock stock, Baskets baskets, GrammeClient gramme) {
        this.prices = prices;
        this.stock = stock;
        this.baskets = baskets;
        this.orders = Order.bucket(gramme);
    }

    @GetMapping("/prices/{item}")
    Price price(@PathVariable String item) {
        return prices.of(item);
    }

    @DeleteMapping("/prices")
    void forgetPrices() {
        prices.forget();
    }

    /** Each customer's orders are a collection, sorted by time and then by number. */
    private Items<Pair<Instant, String>, Order> ordersOf(Principal customer) {
        return orders.items(customer.getName(), SortKeys.pair(SortKeys.instants(), Codec.utf8()));
    }

    @PostMapping("/orders")
    String order(Principal customer, HttpSession session) {
        Order order = new Order(UUID.randomUUID().toString(), Instant.now(), baskets.items(session), "open");
        stock.take(order.items());
        try {
            ordersOf(customer).create(new Pair<>(order.placed(), order.number()), order);
        } catch (GrammeException failure) {
            if (failure.outcome() == Outcome.NONE) {
                stock.putBack(order.items());
            }
            throw failure;
        }
        return order.number();
    }

    @GetMapping("/orders")
    OrderPage newestOrders(Principal customer, @RequestParam(defaultValue = "") String cursor) {
        Range range = Range.all().reversed().withLimit(10).withCursor(cursor);
        ItemPage<?, Order> page = ordersOf(customer).range(range);
        return new OrderPage(page.values(), page.next().orElse(null));
    }
}
