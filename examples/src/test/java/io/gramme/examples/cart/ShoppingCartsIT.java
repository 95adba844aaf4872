package io.gramme.examples.cart;

import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Outcome;
import io.gramme.testkit.Await;
import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Customers with several windows open, and a cluster whose nodes are killed and paused. */
class ShoppingCartsIT {
    private static final int WINDOWS = 4;
    private static final List<String> CUSTOMERS = List.of("alice", "bob");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A cluster for this class alone, because the test kills and pauses nodes. */
    @RegisterExtension
    static final GrammeExtension GRAMME = GrammeExtension.of(RealCluster.builder());

    private final Map<String, Integer> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, Integer> indeterminate = new ConcurrentHashMap<>();
    private final AtomicInteger adds = new AtomicInteger();
    private volatile boolean shopping = true;

    @Test
    void neverLosesOrDoublesAnAddedItemUnderKillsPausesAndConcurrentClients(RealCluster cluster) {
        cluster.enableDocuments(ShoppingCarts.BUCKET);
        List<Thread> windows = new ArrayList<>();
        for (int i = 0; i < WINDOWS; i++) {
            int number = i;
            Thread window = new Thread(() -> shop(cluster, number), "window-" + i);
            windows.add(window);
            window.start();
        }
        try {
            awaitAdds(20);
            cluster.node(2).kill();
            awaitAdds(20);
            cluster.node(2).start();
            cluster.awaitReady();
            awaitAdds(20);
            cluster.node(3).pause();
            awaitAdds(20);
            cluster.node(3).resume();
            awaitAdds(20);
        } finally {
            shopping = false;
        }
        Await.until("windows are still open", TIMEOUT, () -> windows.stream().anyMatch(Thread::isAlive) ? "one" : "");

        cluster.heal();
        try (GrammeClient client =
                cluster.clientBuilder().requestTimeout(TIMEOUT).build()) {
            ShoppingCarts carts = new ShoppingCarts(client);
            for (String customer : CUSTOMERS) {
                int min = acknowledged.getOrDefault(customer, 0);
                int max = min + indeterminate.getOrDefault(customer, 0);
                Await.until("the cart of " + customer + " is wrong", TIMEOUT, () -> {
                    int total =
                            carts.show(customer).articles().values().stream().reduce(0, Integer::sum);
                    return total >= min && total <= max ? "" : total + " is not from " + min + " to " + max;
                });
            }
        }
        System.out.printf("acknowledged adds: %s, with an open outcome: %s%n", acknowledged, indeterminate);
    }

    /** One open window: its own client, adding to each customer's cart in turn. */
    private void shop(RealCluster cluster, int window) {
        try (GrammeClient client = cluster.clientBuilder().build()) {
            ShoppingCarts carts = new ShoppingCarts(client);
            for (int i = 0; shopping; i++) {
                String customer = CUSTOMERS.get((i + window) % CUSTOMERS.size());
                try {
                    carts.add(customer, i % 3 == 0 ? "book" : "pen", 1);
                    acknowledged.merge(customer, 1, Integer::sum);
                    adds.incrementAndGet();
                } catch (GrammeException failure) {
                    indeterminate.merge(customer, failure.outcome() == Outcome.NONE ? 0 : 1, Integer::sum);
                }
            }
        }
    }

    private void awaitAdds(int count) {
        int target = adds.get() + count;
        Await.until(
                "too few items were added", TIMEOUT, () -> adds.get() >= target ? "" : adds.get() + " of " + target);
    }
}
