package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.terms.Terms;
import io.gramme.ring.Key;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the keys and the queries of a plan's clients. */
final class KeySpace {
    /** The buckets of the workload. */
    static final List<String> BUCKETS = List.of("kv", Cluster.LWW_BUCKET);

    /** More keys per node than one step of the fill examines at {@link PlanGenerator#CROWDED_THROTTLE}. */
    static final int CROWD_KEYS = 260;

    /** More items than a scan needs to remember them as a range of dead entries. */
    private static final int QUEUE_ITEMS = 40;

    private static final List<String> WEIGHTED_BUCKETS = List.of("kv", "kv", "kv", Cluster.LWW_BUCKET);

    /** Includes neighbours, prefixes of each other, the extreme bytes, and characters that a path must escape. */
    private static final List<String> SORT_KEYS = List.of("\0", "..", "a", "a\0", "a/%", "b", "\u00ff", "\u00ff\u00ff");

    /** The JSON of the values in indexed fields. */
    static final List<String> SCALARS =
            List.of("\"Ghent\"", "\"gHENT\"", "\"Gh\"", "\"Genk\"", "1", "1.0", "2", "-2.5", "true", "null");

    private final SwarmPlan plan;
    private final boolean usesIndexes;
    private final Key queue;
    private boolean queueShared;

    KeySpace(SwarmPlan plan) {
        this.plan = plan;
        this.usesIndexes = plan.usesIndexes();
        this.queue = Key.of(BUCKETS.get(plan.seed() % 3 == 0 ? 1 : 0), "queue");
    }

    /** Returns a plain key or an item. Half of the plain keys are chosen from the first few. */
    Key randomKey(Randomness random) {
        int max = random.nextInt(2) == 0 ? Math.min(plan.keys(), 2) : plan.keys();
        Key plain = Key.of(randomBucket(random), "k" + random.nextInt(max));
        if (plan.keyMix() == SwarmPlan.KeyMix.PLAIN) {
            return plain;
        }
        int choice = random.nextInt(16);
        if (choice < 7) {
            return randomCollection(random).item(PagedQuery.bytes(pick(SORT_KEYS, random)));
        }
        if (choice == 7 && queueShared) {
            return queueItem(random.nextInt(QUEUE_ITEMS));
        }
        return choice > 12 && plan.keyMix() == SwarmPlan.KeyMix.CROWDED ? crowdKey(random.nextInt(CROWD_KEYS)) : plain;
    }

    /** Few keys may exceed the limit of terms, because many would stop all finds. */
    static boolean mayOverflow(Step step, Key key) {
        return step.action() == Action.WRITE_BLIND
                && !key.isItem()
                && Arrays.equals(key.name(), PagedQuery.bytes("k1"));
    }

    /**
     * Returns a value that contains a text. In a run with indexes, most values are JSON with further fields.
     *
     * @param mayOverflow whether it may have so many terms that it exceeds the limit, alone or with a sibling
     */
    ValueBytes value(String text, boolean mayOverflow) {
        Randomness random = usesIndexes ? new SeededRandomness(plan.seed() + text.hashCode()) : null;
        if (random == null || random.nextInt(12) == 0) {
            return ValueBytes.of(text);
        }
        int first = random.nextInt(3) * Terms.MAX_TERMS;
        List<?> tags = mayOverflow && random.nextInt(3) == 0
                ? IntStream.range(first, first + Terms.MAX_TERMS + 1 - random.nextInt(2) * 500)
                        .boxed()
                        .toList()
                : SCALARS.stream().filter(tag -> random.nextInt(4) == 0).toList();
        String city = random.nextInt(6) == 0 ? "{}" : pick(SCALARS, random);
        List<String> shops = IntStream.range(0, random.nextInt(3))
                .mapToObj(n -> "{\"city\":" + pick(SCALARS, random) + ",\"n\":" + n + "}")
                .toList();
        return ValueBytes.of("{\"id\":\"" + text + "\",\"city\":" + city + ",\"n\":" + random.nextInt(8) + ",\"tags\":"
                + tags + ",\"shops\":" + (shops.size() == 1 ? shops.get(0) : shops) + "}");
    }

    static String randomBucket(Randomness random) {
        return pick(WEIGHTED_BUCKETS, random);
    }

    /** Collections have the names of plain keys, from which they must be independent. */
    private Key randomCollection(Randomness random) {
        return Key.of(randomBucket(random), "k" + random.nextInt(plan.keys() > 4 ? 2 : 1));
    }

    private static String pick(List<String> choices, Randomness random) {
        return choices.get(random.nextInt(choices.size()));
    }

    static Key crowdKey(int number) {
        return Key.of("kv", "c" + number);
    }

    /** The collection whose items are written together, and then expire or are cleared together. */
    Key queue() {
        return queue;
    }

    List<Key> queueItems() {
        return IntStream.range(0, QUEUE_ITEMS).mapToObj(this::queueItem).toList();
    }

    private Key queueItem(int number) {
        return queue.item("q" + (10 + number));
    }

    /** From now on, other operations use the queue too, and so write into its ranges of dead entries. */
    void openQueueToAllOperations() {
        queueShared = true;
    }

    PagedQuery randomRangeQuery(Randomness random) {
        boolean reverse = random.nextInt(2) == 0;
        if (queueShared && random.nextInt(4) == 0) {
            String from = random.nextInt(2) == 0 ? "" : "q" + (10 + random.nextInt(QUEUE_ITEMS));
            return new PagedQuery.OfCollection(queue, "", from, "", reverse);
        }
        return new PagedQuery.OfCollection(
                randomCollection(random), randomBound(random), randomBound(random), randomBound(random), reverse);
    }

    private static String randomBound(Randomness random) {
        return random.nextInt(5) == 0 ? pick(SORT_KEYS, random) : "";
    }

    /** Returns a list that leaves out the crowd. */
    PagedQuery randomListQuery(Randomness random) {
        String prefix = random.nextInt(4) == 0 ? "k1" : plan.keyMix() == SwarmPlan.KeyMix.CROWDED ? "k" : "";
        return new PagedQuery.OfBucket(randomBucket(random), prefix, random.nextInt(2) == 0);
    }

    /** Returns a list of several keys in each partition. */
    static PagedQuery crowdQuery() {
        return new PagedQuery.OfBucket("kv", "c1", false);
    }
}
