package io.gramme.examples.boot;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Versioned;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpSession;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;

@RestController
class ShopController {
    private static final String ITEM = "item.";

    private final Prices prices;
    private final Bucket<String, Order> orders;

    ShopController(Prices prices, GrammeClient gramme) {
        this.prices = prices;
        this.orders = gramme.bucket("orders", Codec.utf8(), Codec.json(Order.class));
    }

    @GetMapping("/prices/{item}")
    Price price(@PathVariable String item) {
        return prices.of(item);
    }

    @DeleteMapping("/prices")
    void forgetPrices() {
        prices.forget();
    }

    /** Stores each item in its own session attribute, so concurrent requests for different items do not conflict. */
    @PutMapping("/basket/{item}/{number}")
    void put(@PathVariable String item, @PathVariable int number, HttpSession session) {
        session.setAttribute(ITEM + item, number);
    }

    @GetMapping("/basket")
    Map<String, Integer> basket(HttpSession session) {
        Map<String, Integer> items = new TreeMap<>();
        for (String name : Collections.list(session.getAttributeNames())) {
            if (name.startsWith(ITEM)) {
                items.put(name.substring(ITEM.length()), (Integer) session.getAttribute(name));
            }
        }
        return items;
    }

    @PostMapping("/login/{customer}")
    void login(@PathVariable String customer, HttpServletRequest request) {
        request.getSession();
        request.changeSessionId();
        request.getSession().setAttribute("customer", customer);
    }

    @PostMapping("/logout")
    void logout(HttpSession session) {
        session.invalidate();
    }

    @PostMapping("/orders")
    String order(HttpSession session) {
        String number = UUID.randomUUID().toString();
        orders.create(number, new Order(String.valueOf(session.getAttribute("customer")), basket(session)));
        return number;
    }

    @GetMapping("/orders/{number}")
    Optional<Order> order(@PathVariable String number) {
        return orders.get(number).map(Versioned::value);
    }
}
