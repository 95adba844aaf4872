package io.gramme.examples.cart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.GrammeClient;
import io.gramme.examples.cart.Orders.Order;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@WithGramme
class OrdersIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @AutoClose
    private final GrammeClient client;

    OrdersIT(RealCluster cluster) {
        cluster.enableDocuments(ShoppingCarts.BUCKET);
        client = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    private List<String> run(int second, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Clock clock = Clock.fixed(NOON.plusSeconds(second), ZoneOffset.UTC);
        CartMain shop = new CartMain(client, clock, new PrintStream(out, true, UTF_8));
        assertThat(shop.run(List.of(command.split(" ", -1)))).as(command).isTrue();
        return out.toString(UTF_8).lines().toList();
    }

    private static List<String> orderLines(int newest, int oldest) {
        return IntStream.iterate(newest, n -> n >= oldest, n -> n - 1)
                .mapToObj(n -> NOON.plusSeconds(n) + " {book=" + n + "}")
                .toList();
    }

    private void placeOrder(String customer, int n) {
        run(n, "add " + customer + " book " + n);
        run(n, "checkout " + customer);
    }

    @Test
    void showsOrdersNewestFirstInPagesThatANewOrderDoesNotShift() {
        IntStream.rangeClosed(1, 12).forEach(n -> placeOrder("carol", n));
        placeOrder("caroline", 5);

        List<String> first = run(0, "orders carol");
        assertThat(first).hasSize(11).startsWith(orderLines(12, 3).toArray(String[]::new));
        placeOrder("carol", 13);
        assertThat(run(0, first.get(10).replace("older orders: ", ""))).isEqualTo(orderLines(2, 1));
        assertThat(run(14, "checkout carol")).containsExactly("the cart is empty");
        assertThat(run(0, "orders unknown")).isEmpty();
    }

    @Test
    void aCheckoutKeepsLaterAdditionsAndLeavesNoNegativeQuantity() {
        ShoppingCarts carts = new ShoppingCarts(client);
        carts.add("erin", "book", 2);
        carts.add("erin", "a/b~c", 1);
        Cart ordered = carts.show("erin");
        carts.add("erin", "book", 1);
        carts.add("erin", "pen", 4);

        carts.removeOrdered("erin", ordered);
        assertThat(run(0, "show erin")).containsExactly("1 x book", "4 x pen");
        carts.removeOrdered("erin", ordered);
        assertThat(run(0, "add erin book")).containsExactly("1 x book", "4 x pen");
        assertThat(run(0, "remove erin pen")).containsExactly("1 x book");
    }

    @Test
    void keepsDistinctOrdersWithTheSameTimeAndStoresARepeatedOrderOnce() {
        Orders orders = new Orders(client);
        Order pen = new Order(Map.of("pen", 1));
        Order ink = new Order(Map.of("ink", 1));
        orders.place("dave", NOON, "a", pen);
        orders.place("dave", NOON, "b", ink);
        orders.place("dave", NOON, "a", pen);
        assertThat(orders.page("dave", 10, null).values()).containsExactly(ink, pen);
    }
}
