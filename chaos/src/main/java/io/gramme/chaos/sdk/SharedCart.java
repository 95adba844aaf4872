package io.gramme.chaos.sdk;

import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Session;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.node.base.runtime.Randomness;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Adds items to a cart in a plain key with {@code update}, and resolves siblings by their union. A session must read
 * its own earlier items, and the final cart must have every acknowledged one.
 */
final class SharedCart implements Application {
    private static final String KEY = "cart";

    private final SdkCalls calls;
    private final Map<GrammeClient, Customer> customers = new HashMap<>();
    private final Set<String> acknowledged = new TreeSet<>();
    private int itemCount;

    private record Customer(Session session, Set<String> acknowledged) {}

    SharedCart(SdkCalls calls) {
        this.calls = calls;
    }

    private static Bucket<String, String> bucket(GrammeClient client) {
        return client.bucket(SdkClients.BUCKET, Codec.utf8(), Codec.utf8())
                .withResolver(siblings -> String.join(" ", union(siblings)));
    }

    private static Set<String> union(List<String> carts) {
        return carts.stream()
                .flatMap(cart -> Arrays.stream(cart.split(" ", -1)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void startCall(GrammeClient client, @Nullable Batch batch, Randomness random) {
        Customer customer = customers.computeIfAbsent(client, _ -> new Customer(client.session(), new TreeSet<>()));
        Bucket<String, String> carts = bucket(client).in(customer.session);
        if (batch == null && random.nextInt(3) > 0) {
            String item = "i" + itemCount++;
            calls.track(
                    carts.async().update(KEY, () -> "", cart -> cart + " " + item),
                    cart -> {
                        customer.acknowledged.add(item);
                        acknowledged.add(item);
                    },
                    failure -> {});
        } else if (batch == null) {
            Set<String> expected = new TreeSet<>(customer.acknowledged);
            calls.track(carts.async().getAll(KEY), cart -> check("a session", cart, expected), failure -> {});
        } else {
            calls.track(batch.get(bucket(client), KEY), cart -> {}, failure -> {});
        }
    }

    @Override
    public void verify(GrammeClient client, Consumer<Boolean> onEnd) {
        calls.track(
                bucket(client).async().getAll(KEY),
                cart -> {
                    check("the final read", cart, new TreeSet<>(acknowledged));
                    onEnd.accept(true);
                },
                failure -> onEnd.accept(false));
    }

    private void check(String reader, Siblings<String> cart, Set<String> expected) {
        calls.count(CoverageEvent.SDK_CART_CHECKED);
        expected.removeAll(union(cart.all().stream().map(Sibling::value).toList()));
        if (!expected.isEmpty()) {
            calls.reportProblem(reader + " lacks the acknowledged items " + expected);
        }
    }
}
