package io.gramme.examples.boot;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Match;
import io.gramme.client.Row;
import io.gramme.client.RowPage;
import io.gramme.examples.boot.ShopController.OrderPage;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Finds the orders of all customers, with the indexes {@code by-status} and {@code by-number}. */
@RestController
class Warehouse {
    private final Bucket<String, Order> orders;

    Warehouse(GrammeClient gramme) {
        this.orders = Order.bucket(gramme);
    }

    /** Rows with the same status are ordered by key and sort key: by customer, and then oldest first. */
    @GetMapping("/warehouse/{status}")
    OrderPage ordersWith(@PathVariable String status, @RequestParam(defaultValue = "") String cursor) {
        Match match = Match.equalTo(status).withLimit(10).withCursor(cursor);
        RowPage<String, Order> page = orders.index("by-status").find(match);
        return new OrderPage(page.values(), page.next().orElse(null));
    }

    @PostMapping("/warehouse/shipped/{number}")
    void ship(@PathVariable String number) {
        Row<String, Order> row = orders.index("by-number").stream(Match.equalTo(number))
                .findFirst()
                .orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND, "no order has this number"));
        orders.items(row.key(), Codec.bytes())
                .put(row.sort(Codec.bytes()).orElseThrow(), row.value().shipped(), row.context());
    }
}
