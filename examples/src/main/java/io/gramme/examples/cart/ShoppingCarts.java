package io.gramme.examples.cart;

import io.gramme.client.ConflictException;
import io.gramme.client.Documents;
import io.gramme.client.GrammeClient;
import io.gramme.client.Patch;
import io.gramme.client.PatchBuilder;
import io.gramme.client.Versioned;
import io.gramme.client.WriteOptions;

/**
 * Stores each customer's cart as a document with one counter per article. The nodes merge concurrent changes, so no
 * addition is lost and no removed article returns. Needs {@code gramme bucket set shopping-carts siblings=merge}.
 * Thread-safe.
 */
public final class ShoppingCarts {
    static final String BUCKET = "shopping-carts";

    private static final int TRIES = 5;

    private final Documents<String, Cart> carts;

    public ShoppingCarts(GrammeClient client) {
        this.carts = client.documents(BUCKET, Cart.class);
    }

    /**
     * Adds a quantity of an article to the customer's cart.
     *
     * @throws GrammeException if the write fails despite the client's retries; it was applied once or not at all
     */
    public void add(String customer, String article, int quantity) {
        if (quantity < 1) {
            throw new IllegalArgumentException("quantity must be at least 1, but was " + quantity + " for " + article);
        }
        carts.patch(customer, Patch.inc(Patch.path("articles", article), quantity));
    }

    /** Removes an article from the cart. A quantity that is added concurrently remains. */
    public void remove(String customer, String article) {
        carts.patch(customer, Patch.unset(Patch.path("articles", article)));
    }

    /** Removes the quantities that were ordered, and keeps what was added since. */
    public void removeOrdered(String customer, Cart ordered) {
        for (int tries = 1; ; tries++) {
            try {
                carts.get(customer).ifPresent(now -> subtract(customer, now, ordered));
                return;
            } catch (ConflictException changed) {
                if (tries == TRIES) {
                    throw changed;
                }
            }
        }
    }

    /**
     * A negative increment would be simpler, but a second checkout of the same cart would leave negative quantities.
     */
    private void subtract(String customer, Versioned<Cart> now, Cart ordered) {
        PatchBuilder patch = Patch.builder();
        ordered.articles().forEach((article, quantity) -> {
            int left = now.value().articles().getOrDefault(article, 0) - quantity;
            if (left > 0) {
                patch.set(Patch.path("articles", article), left);
            } else {
                patch.unset(Patch.path("articles", article));
            }
        });
        carts.patch(customer, patch, now.context(), WriteOptions.defaults());
    }

    /** Returns the cart, or an empty cart for a new customer. */
    public Cart show(String customer) {
        return carts.get(customer).map(Versioned::value).orElseGet(Cart::empty);
    }
}
