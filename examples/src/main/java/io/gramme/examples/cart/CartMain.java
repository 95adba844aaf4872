package io.gramme.examples.cart;

import io.gramme.client.GrammeClient;
import io.gramme.client.ItemPage;
import io.gramme.client.SortKeys.Pair;
import io.gramme.examples.cart.Orders.Order;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A command-line shop: {@code add alice book 2}, {@code remove alice book}, {@code show alice}, {@code checkout alice},
 * {@code orders alice}. Run {@code gramme bucket set shopping-carts siblings=merge} once before.
 */
public final class CartMain {
    private static final String NODE = System.getProperty("gramme.endpoint", "http://127.0.0.1:7070");
    private static final String USAGE = "usage: add CUSTOMER ARTICLE [QUANTITY] | remove CUSTOMER ARTICLE"
            + " | show CUSTOMER | checkout CUSTOMER | orders CUSTOMER [CURSOR]";
    private static final int ORDERS_PER_PAGE = 10;

    private final ShoppingCarts carts;
    private final Orders orders;
    private final Clock clock;
    private final PrintStream out;

    CartMain(GrammeClient client, Clock clock, PrintStream out) {
        this.carts = new ShoppingCarts(client);
        this.orders = new Orders(client);
        this.clock = clock;
        this.out = out;
    }

    public static void main(String[] arguments) {
        boolean understood;
        try (GrammeClient client = GrammeClient.builder().endpoint(NODE).build()) {
            understood = new CartMain(client, Clock.systemUTC(), System.out).run(List.of(arguments));
        }
        if (!understood) {
            System.err.println(USAGE);
            System.exit(2);
        }
    }

    /** Runs a command, or returns false if it is unknown or lacks an argument. */
    boolean run(List<String> words) {
        if (words.size() < 2 || (words.size() < 3 && List.of("add", "remove").contains(words.get(0)))) {
            return false;
        }
        String customer = words.get(1);
        switch (words.get(0)) {
            case "add" -> {
                carts.add(customer, words.get(2), words.size() > 3 ? Integer.parseInt(words.get(3)) : 1);
                showCart(customer);
            }
            case "remove" -> {
                carts.remove(customer, words.get(2));
                showCart(customer);
            }
            case "show" -> showCart(customer);
            case "checkout" -> checkout(customer);
            case "orders" -> showOrders(customer, words.size() > 2 ? words.get(2) : null);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void showCart(String customer) {
        carts.show(customer).articles().forEach((article, count) -> out.println(count + " x " + article));
    }

    /** The order is stored first, so a failure between the two writes leaves a full cart instead of losing an order. */
    private void checkout(String customer) {
        Cart cart = carts.show(customer);
        if (cart.articles().isEmpty()) {
            out.println("the cart is empty");
            return;
        }
        String id = UUID.randomUUID().toString();
        orders.place(customer, clock.instant(), id, new Order(cart.articles()));
        carts.removeOrdered(customer, cart);
        out.println("placed order " + id);
    }

    private void showOrders(String customer, @Nullable String cursor) {
        ItemPage<Pair<Instant, String>, Order> page = orders.page(customer, ORDERS_PER_PAGE, cursor);
        page.items()
                .forEach(item ->
                        out.println(item.sort().first() + " " + item.value().articles()));
        page.next().ifPresent(next -> out.println("older orders: orders " + customer + " " + next));
    }
}
