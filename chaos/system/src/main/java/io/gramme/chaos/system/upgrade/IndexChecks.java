package io.gramme.chaos.system.upgrade;

import static io.gramme.chaos.system.SystemCheck.log;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.gramme.client.AsyncBucket;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Match;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.BulkRunner;
import io.gramme.testkit.load.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Checks that an index is refused until the feature level rises, and that it is then built correctly over the older
 * release's values, siblings and tombstones while clients change them.
 */
record IndexChecks(RealCluster cluster, Violations violations) {
    private static final String BUCKET = "people";
    private static final String INDEX = "by-city";
    private static final int KEYS = 10_000;
    private static final int CITIES = 7;
    private static final int CONCURRENCY = 32;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Writes the keys, gives a tenth of them a sibling in another city, and deletes some. */
    void write() {
        withBucket(people -> {
            AsyncBucket<String, String> bucket = people.async();
            BulkRunner.fill(KEYS + KEYS / 10, CONCURRENCY, i -> bucket.put(key(i), person(i), Context.none()));
            BulkRunner.fill(KEYS / 10, CONCURRENCY, i -> change(bucket, i));
        });
    }

    /** Deletes a key or moves it to another city. Successive numbers change scattered keys. */
    private static CompletableFuture<?> change(AsyncBucket<String, String> bucket, int number) {
        String key = key(number * 37);
        return bucket.getAll(key)
                .thenCompose(found -> number % 4 == 0 && !found.isEmpty()
                        ? bucket.delete(key, found.context())
                        : bucket.put(key, person(number), found.context()));
    }

    /** @param nodes the nodes that run the newer release */
    void expectRefusals(List<RealNode> nodes) {
        RawRequest create = new RawRequest(
                "PUT",
                "/v1/indexes/" + BUCKET + "/" + INDEX,
                Map.of("Content-Type", "application/json"),
                "{\"fields\":[\"/city\"]}".getBytes(UTF_8));
        nodes.forEach(node -> violations.expect(node, create, 409, "/older-members\""));
    }

    void buildUnderLoad(int perSecond) {
        AtomicInteger changes = new AtomicInteger(KEYS / 10);
        withBucket(people -> {
            if (!people.indexes().isEmpty()) {
                violations.add("a refused request created an index: " + people.indexes());
            }
            Runnable build = () -> {
                Threads.sleep(1_000);
                people.index(INDEX).create("/city");
                people.index(INDEX).awaitReady(TIMEOUT);
                Threads.sleep(1_000);
            };
            violations.expectIncrements(
                    "changes during the build",
                    build,
                    perSecond,
                    counter -> change(people.async(), changes.getAndIncrement()));
        });
    }

    /** Expects the find of each city to return exactly the keys and siblings that gets return, in key order. */
    void expectFindsEqualGets() {
        withBucket(people -> {
            Map<String, List<String>> stored = new ConcurrentSkipListMap<>();
            BulkRunner.run(
                    KEYS,
                    CONCURRENCY,
                    i -> people.async().getAll(key(i)).thenAccept(found -> stored.put(key(i), values(found))));
            for (int number = 0; number < CITIES; number++) {
                String person = person(number);
                List<Map.Entry<String, List<String>>> expected = stored.entrySet().stream()
                        .filter(entry -> entry.getValue().contains(person))
                        .toList();
                List<Map.Entry<String, List<String>>> found = people.index(INDEX).stream(Match.equalTo(city(number)))
                        .map(row -> Map.entry(row.key(), values(row.siblings())))
                        .toList();
                log("  %s has %d rows by find, and %d by gets", city(number), found.size(), expected.size());
                if (expected.isEmpty() || !found.equals(expected)) {
                    violations.add("the rows of " + city(number) + " differ from the gets, or there are none");
                }
            }
        });
    }

    private static List<String> values(Siblings<String> found) {
        return found.all().stream().map(Sibling::value).sorted().toList();
    }

    private void withBucket(Consumer<Bucket<String, String>> action) {
        try (GrammeClient client = cluster.clientBuilder()
                .attemptTimeout(TIMEOUT.dividedBy(12))
                .requestTimeout(TIMEOUT.dividedBy(4))
                .build()) {
            action.accept(client.bucket(BUCKET, Codec.utf8(), Codec.utf8()));
        }
    }

    /** The keys have equal lengths, so that their order does not depend on how an index encodes them. */
    private static String key(int number) {
        return "person-" + (KEYS + number % KEYS);
    }

    private static String city(int number) {
        return "city-" + number % CITIES;
    }

    private static String person(int number) {
        return "{\"city\":\"" + city(number) + "\"}";
    }
}
