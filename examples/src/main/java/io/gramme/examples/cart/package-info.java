/**
 * The shopping cart from the Dynamo paper (2007, §4.4): an acknowledged "add to cart" is never lost, despite failures
 * and concurrent clients. {@link io.gramme.examples.cart.Cart} is the class of its document,
 * {@link io.gramme.examples.cart.ShoppingCarts} stores carts in a cluster and is thread-safe,
 * {@link io.gramme.examples.cart.Orders} stores each customer's orders as a collection, and
 * {@link io.gramme.examples.cart.CartMain} is the command-line program.
 */
@NullMarked
package io.gramme.examples.cart;

import org.jspecify.annotations.NullMarked;
