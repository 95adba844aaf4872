package io.gramme.examples.cart;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Resolver;
import io.gramme.client.Versioned;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Stores one cart per customer in a cluster. Each change reads the cart, merges its siblings, modifies it and writes it
 * with the context of the read, so no concurrent change is lost. Thread-safe.
 */
public final class ShoppingCarts {
    private static final int TRIES = 5;

    private final Bucket<String, Cart> carts;
    private final Supplier<String> newLineNames;

    /** @param newLineNames returns a unique name on each call */
    public ShoppingCarts(GrammeClient client, Supplier<String> newLineNames) {
        this.carts = client.bucket("carts", Codec.utf8(), Codec.json(Cart.class))
                .withResolver(Resolver.merging(Cart::merge));
        this.newLineNames = newLineNames;
    }

    /**
     * Adds a quantity of an article to the customer's cart.
     *
     * @return the name of the new line, which stays in the cart until it is removed
     * @throws GrammeException if the write still fails after several attempts; the line may or may not be in the cart
     */
    public String add(String customer, String article, int quantity) {
        String name = newLineNames.get();
        Cart.Line line = new Cart.Line(article, quantity);
        change(customer, cart -> cart.add(name, line));
        return name;
    }

    /** Removes an article from the cart. Lines that are added concurrently remain. */
    public void remove(String customer, String article) {
        change(customer, cart -> cart.remove(article));
    }

    /** Removes the lines that were ordered, given as the result of {@link #show}. */
    public void removeOrdered(String customer, Cart ordered) {
        change(customer, cart -> cart.without(ordered));
    }

    /** Returns the merged cart, or an empty cart for a new customer. */
    public Cart show(String customer) {
        return carts.get(customer).map(Versioned::value).orElseGet(Cart::empty);
    }

    /**
     * The client retries only until the request's deadline. Retrying beyond it is safe because changes are idempotent.
     */
    private void change(String customer, UnaryOperator<Cart> change) {
        for (int tries = 1; ; tries++) {
            try {
                carts.update(customer, Cart::empty, change);
                return;
            } catch (GrammeException failed) {
                if (!failed.retryable() || tries == TRIES) {
                    throw failed;
                }
            }
        }
    }
}
