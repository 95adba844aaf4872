package io.gramme.chaos.feed;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.feed.FeedSelection;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;

/**
 * What a consumer follows, and how it behaves.
 *
 * @param initialCopy whether it begins with an initial copy
 * @param uptimeMillis the mean time between its crashes, or 0 if it never crashes
 * @param savesAtomically whether it saves its copy and its cursor together
 * @param slow whether its sink is often full
 */
record ConsumerBehavior(
        int number,
        FeedSelection selection,
        int heartbeatMillis,
        boolean initialCopy,
        int uptimeMillis,
        boolean savesAtomically,
        boolean slow) {
    private static final List<String> PREFIXES = List.of("k", "k0", "k1", "c1", "q", "d");
    private static final List<Integer> PART_COUNTS = List.of(2, 2, 3, 5, 16);

    /**
     * @param partitions the largest number of parts
     * @param steady whether it must stay connected and keep up
     */
    static ConsumerBehavior random(
            int number, List<String> buckets, int partitions, boolean steady, Randomness random) {
        String prefix = random.nextInt(5) == 0 ? pick(PREFIXES, random) : "";
        int parts = random.nextInt(4) == 0 ? Math.min(partitions, pick(PART_COUNTS, random)) : 1;
        return new ConsumerBehavior(
                number,
                new FeedSelection(bytes(pick(buckets, random)), bytes(prefix), 1 + random.nextInt(parts), parts),
                pick(List.of(1_000, 5_000, 5_000), random),
                random.nextInt(3) > 0,
                steady ? 0 : pick(List.of(0, 500, 3_000, 3_000, 15_000), random),
                random.nextInt(3) > 0,
                !steady && random.nextInt(3) == 0);
    }

    /** Returns this behaviour, or the same for the whole cluster or with the bucket's strong keys. */
    ConsumerBehavior maybeWidened(boolean strongKeys, Randomness random) {
        int choice = random.nextInt(strongKeys ? 4 : 8);
        FeedSelection widened = choice < 2
                ? FeedSelection.ofCluster(selection.part(), selection.parts())
                : new FeedSelection(
                        selection.bucket(), selection.prefix(), selection.part(), selection.parts(), choice == 2);
        return new ConsumerBehavior(number, widened, heartbeatMillis, initialCopy, uptimeMillis, savesAtomically, slow);
    }

    private static <T> T pick(List<T> choices, Randomness random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "consumer %d (%s/%s*%s, part %d/%d, from %s)",
                number,
                new String(selection.bucket(), StandardCharsets.UTF_8),
                new String(selection.prefix(), StandardCharsets.UTF_8),
                selection.strong() ? " with strong keys" : "",
                selection.part(),
                selection.parts(),
                initialCopy ? "the start" : "now");
    }
}
