package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import java.util.List;
import java.util.stream.IntStream;

/** Chooses the keys and the queries of a plan's clients. */
final class KeySpace {
    /** The buckets of the workload. */
    static final List<String> BUCKETS = List.of("kv", Cluster.LWW_BUCKET);

    /** More keys per node than one step of the fill examines at {@link PlanGenerator#CROWDED_THROTTLE}. */
    static final int CROWD_KEYS = 260;

    /** More items than a scan needs to remember them as a dead stretch. */
    private static final int QUEUE_ITEMS = 40;

    private static final List<String> WEIGHTED_BUCKETS = List.of("kv", "kv", "kv", Cluster.LWW_BUCKET);

    /** Includes neighbours, prefixes of each other, the extreme bytes, and characters that a path must escape. */
    private static final List<String> SORT_KEYS = List.of("\0", "..", "a", "a\0", "a/%", "b", "\u00ff", "\u00ff\u00ff");

    private final SwarmPlan plan;
    private final Key queue;
    private boolean queueShared;

    KeySpace(SwarmPlan plan) {
        this.plan = plan;
        this.queue = Key.of(BUCKETS.get(plan.seed() % 3 == 0 ? 1 : 0), "queue");
    }

    /** Returns a plain key or an item. Half of the draws of plain keys go to the first few. */
    Key key(Randomness random) {
        int max = random.nextInt(2) == 0 ? Math.min(plan.keys(), 2) : plan.keys();
        Key plain = Key.of(bucket(random), "k" + random.nextInt(max));
        if (plan.data() == SwarmPlan.Data.PLAIN) {
            return plain;
        }
        int draw = random.nextInt(16);
        if (draw < 7) {
            return collection(random).item(WalkQuery.bytes(pick(SORT_KEYS, random)));
        }
        if (draw == 7 && queueShared) {
            return queueItem(random.nextInt(QUEUE_ITEMS));
        }
        return draw > 12 && plan.data() == SwarmPlan.Data.CROWDED ? crowdKey(random.nextInt(CROWD_KEYS)) : plain;
    }

    static String bucket(Randomness random) {
        return pick(WEIGHTED_BUCKETS, random);
    }

    /** Collections have the names of plain keys, from which they must be independent. */
    private Key collection(Randomness random) {
        return Key.of(bucket(random), "k" + random.nextInt(plan.keys() > 4 ? 2 : 1));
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

    /** From now on, other operations use the queue too, and so write into its dead stretches. */
    void shareQueue() {
        queueShared = true;
    }

    WalkQuery range(Randomness random) {
        boolean reverse = random.nextInt(2) == 0;
        if (queueShared && random.nextInt(4) == 0) {
            String from = random.nextInt(2) == 0 ? "" : "q" + (10 + random.nextInt(QUEUE_ITEMS));
            return new WalkQuery.OfCollection(queue, "", from, "", reverse);
        }
        return new WalkQuery.OfCollection(collection(random), bound(random), bound(random), bound(random), reverse);
    }

    private static String bound(Randomness random) {
        return random.nextInt(5) == 0 ? pick(SORT_KEYS, random) : "";
    }

    /** Returns a list that leaves out the crowd. */
    WalkQuery list(Randomness random) {
        String prefix = random.nextInt(4) == 0 ? "k1" : plan.data() == SwarmPlan.Data.CROWDED ? "k" : "";
        return new WalkQuery.OfBucket(bucket(random), prefix, random.nextInt(2) == 0);
    }

    /** Returns a list of several keys in each partition. */
    static WalkQuery crowd() {
        return new WalkQuery.OfBucket("kv", "c1", false);
    }
}
