package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The counts against a list of all hints, recounted after every change. */
class HintCountsPropertyTest {
    private static final int CHANGES = 10_000;
    private static final long NOW_MILLIS = 3_600_000;

    private record Hint(int partition, HintDeliveryState state, int bytes) {}

    @Test
    void agreesWithARecountAfterEveryChange() {
        long seed = Long.getLong("gramme.seed", 20_261_120);
        Random random = new Random(seed);
        HintCounts counts = new HintCounts(() -> {});
        List<Hint> model = new ArrayList<>();
        for (int i = 0; i < CHANGES; i++) {
            if (random.nextInt(40) < 21 - model.size() / 4) {
                Hint hint = randomHint(random);
                model.add(hint);
                counts.add(hint.partition, hint.state, hint.bytes);
            } else if (!model.isEmpty()) {
                Hint hint = model.remove(random.nextInt(model.size()));
                counts.remove(hint.partition, hint.state, hint.bytes);
            }
            assertMatches(counts, model, "-Dgramme.seed=" + seed + ", change " + i);
        }
    }

    private static Hint randomHint(Random random) {
        NodeSet owners = NodeSet.of(random.ints(1 + random.nextInt(3), 0, 6).toArray());
        HintDeliveryState state = new HintDeliveryState(owners, NodeSet.EMPTY, 2, random.nextInt((int) NOW_MILLIS));
        return new Hint(random.nextInt(8), state, 1 + random.nextInt(100));
    }

    private static void assertMatches(HintCounts counts, List<Hint> model, String description) {
        assertThat(counts.pending()).as(description).isEqualTo(model.size());
        assertThat(counts.bytes())
                .as(description)
                .isEqualTo(model.stream().mapToLong(Hint::bytes).sum());
        List<HintTarget> view = counts.totalsByTarget(NOW_MILLIS);
        TreeSet<Integer> nodes = model.stream()
                .flatMap(hint -> Arrays.stream(hint.state.owners().toArray()).boxed())
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(view).as(description).extracting(HintTarget::node).containsExactlyElementsOf(nodes);
        for (HintTarget target : view) {
            List<Hint> targetHints = model.stream()
                    .filter(hint -> hint.state.owners().contains(target.node()))
                    .toList();
            assertThat(target.pending()).as(description).isEqualTo(targetHints.size());
            assertThat(target.bytes())
                    .as(description)
                    .isEqualTo(targetHints.stream().mapToLong(Hint::bytes).sum());
            long oldestSeconds = (NOW_MILLIS
                            - targetHints.stream()
                                    .mapToLong(hint -> hint.state.createdMillis())
                                    .min()
                                    .orElseThrow())
                    / 1000;
            assertThat(target.oldestAgeSeconds()).as(description).isBetween(oldestSeconds, oldestSeconds + 60);
            assertThat(Arrays.stream(counts.oldestFirst(target.node())).boxed())
                    .as(description)
                    .containsExactlyInAnyOrderElementsOf(
                            targetHints.stream().map(Hint::partition).collect(Collectors.toSet()));
            for (int partition = 0; partition < 9; partition++) {
                int currentPartition = partition;
                assertThat(counts.hasHints(target.node(), partition))
                        .as(description)
                        .isEqualTo(targetHints.stream().anyMatch(hint -> hint.partition == currentPartition));
            }
        }
    }

    @Test
    void ordersPartitionsByOldestHintAndResetsTheAgeOfAnEmptiedOne() {
        HintCounts counts = new HintCounts(() -> {});
        NodeSet owner = NodeSet.of(1);
        long[] createdMillis = {500, 100, 300};
        for (int partition = 0; partition < 3; partition++) {
            counts.add(partition, new HintDeliveryState(owner, NodeSet.EMPTY, 2, createdMillis[partition]), 1);
            counts.add(partition, new HintDeliveryState(owner, NodeSet.EMPTY, 2, 900), 1);
        }
        assertThat(counts.oldestFirst(1)).containsExactly(1, 2, 0);
        counts.remove(1, new HintDeliveryState(owner, NodeSet.EMPTY, 2, 100), 1);
        counts.remove(1, new HintDeliveryState(owner, NodeSet.EMPTY, 2, 900), 1);
        counts.add(1, new HintDeliveryState(owner, NodeSet.EMPTY, 2, 1_000), 1);
        assertThat(counts.oldestFirst(1)).containsExactly(2, 0, 1);
        assertThat(counts.oldestFirst(2)).isEmpty();
    }
}
