package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A bucket's {@code lww} setting reaches its nodes one by one, so some records are still created with the flag that
 * keeps siblings, which wins every merge. Each later write must nevertheless leave one version, and a reader must see
 * one.
 */
@Tag("full")
class LwwAfterKeepTest {
    private static final long NOW_MILLIS = 1_700_000_000_000L;

    private static List<String> visibleValues(KeyRecord record) {
        return record.liveAt(NOW_MILLIS, SiblingsMode.LWW).siblings().stream()
                .map(sibling -> sibling.content().value().toString())
                .toList();
    }

    private static Write write(String value, CausalContext context, SiblingsMode mode) {
        return new Write(Content.value(ValueBytes.of(value), "text/plain", NOW_MILLIS), context, null, mode);
    }

    @Test
    void theNextWriteLeavesOneOfAHundredSiblings() {
        ScenarioNode node = new ScenarioNode(1);
        for (int i = 0; i < WriteApplier.MAX_SIBLINGS; i++) {
            node.put("v" + i, CausalContext.EMPTY);
        }
        LocalWriteResult outcome = node.apply(write("last", CausalContext.EMPTY, SiblingsMode.LWW));
        assertThat(outcome).isInstanceOf(LocalWriteResult.Accepted.class);
        assertThat(((LocalWriteResult.Accepted) outcome).discarded()).isEqualTo(WriteApplier.MAX_SIBLINGS);
        assertThat(node.values()).containsExactly("last");
        assertThat(((LocalWriteResult.Accepted) outcome).context().size())
                .as("its writer received no other version")
                .isEqualTo(1);
    }

    @Test
    void siblingsReadAsTheNewestAndAreReplacedByTheNextWrite() {
        ScenarioNode a = new ScenarioNode(1).at(NOW_MILLIS);
        ScenarioNode b = new ScenarioNode(2).at(NOW_MILLIS + 1);
        a.put("of a", CausalContext.EMPTY);
        b.put("of b", CausalContext.EMPTY);
        a.apply(write("again of a", CausalContext.EMPTY, SiblingsMode.LWW));
        a.receive(b);
        assertThat(a.values()).containsExactly("again of a", "of b");
        assertThat(visibleValues(a.record())).containsExactly("of b");
        b.receive(a).apply(write("last", CausalContext.EMPTY, SiblingsMode.LWW));
        a.receive(b);
        assertThat(a.values()).containsExactly("last");
    }

    @Test
    void aNewerDeletionHidesItsSiblings() {
        ScenarioNode a = new ScenarioNode(1).at(NOW_MILLIS);
        ScenarioNode b = new ScenarioNode(2).at(NOW_MILLIS + 1);
        a.put("old", CausalContext.EMPTY);
        b.delete(CausalContext.EMPTY);
        a.receive(b);
        assertThat(a.record().liveAt(NOW_MILLIS).isNotFound()).isFalse();
        assertThat(a.record().liveAt(NOW_MILLIS, SiblingsMode.LWW).isNotFound()).isTrue();
    }

    /**
     * 6 000 histories: three replicas receive the setting one after the other, amid writes with and without contexts.
     */
    @Test
    void noLwwWriteIsRefusedAndAllReplicasConvergeToTheNewestWrite() {
        for (int seed = 0; seed < 6_000; seed++) {
            History history = new History(seed);
            for (int step = 0; step < 60; step++) {
                history.step(step);
            }
            history.assertConvergesToNewest();
        }
    }

    /** The same with retries through other replicas, which must neither resurrect a value nor leave a second one. */
    @Test
    void retriesLeaveOneValueToo() {
        for (int seed = 0; seed < 6_000; seed++) {
            History history = new History(seed);
            for (int step = 0; step < 60; step++) {
                if (history.random.nextInt(3) == 0) {
                    history.retry(step);
                } else {
                    history.step(step);
                }
            }
            assertThat(visibleValues(history.converge())).as("seed %d", seed).hasSize(1);
        }
    }

    /** Three replicas, each with its own view of the setting. */
    private static final class History {
        private static final WriteApplier.Limits SMALL_LIMITS = new WriteApplier.Limits(4, Long.MAX_VALUE);

        private final Random random;
        private final int seed;
        private final List<ScenarioNode> nodes = new ArrayList<>();
        private final int[] lwwFromStep = new int[3];
        private final List<CausalContext> contexts = new ArrayList<>(List.of(CausalContext.EMPTY));
        private String newestValue = "";
        private long newestHlc;
        private Dot newestDot = new Dot(1, 1);

        History(int seed) {
            this.seed = seed;
            this.random = new Random(seed);
            for (int i = 0; i < 3; i++) {
                nodes.add(new ScenarioNode(i + 1));
                lwwFromStep[i] = random.nextInt(40);
            }
        }

        void step(int step) {
            int nodeIndex = random.nextInt(3);
            ScenarioNode node = nodes.get(nodeIndex);
            int roll = random.nextInt(10);
            if (roll < 6) {
                CausalContext context = contexts.get(random.nextInt(contexts.size()));
                coordinate(nodeIndex, step, write("v" + step, context, mode(nodeIndex, step)));
            } else if (roll < 7) {
                contexts.add(node.get());
            } else {
                node.receive(nodes.get(random.nextInt(3)));
            }
        }

        /** Sends one of six writes that have a request id, as a first attempt or a retry. */
        void retry(int step) {
            int nodeIndex = random.nextInt(3);
            int number = random.nextInt(6);
            Write plain = write("t" + number, CausalContext.EMPTY, mode(nodeIndex, step));
            RequestTag tag = RequestTag.of(new RequestId(0, number), plain.content());
            coordinate(nodeIndex, step, new Write(plain.content(), plain.context(), tag, plain.mode()));
        }

        private SiblingsMode mode(int nodeIndex, int step) {
            return step < lwwFromStep[nodeIndex] ? SiblingsMode.KEEP : SiblingsMode.LWW;
        }

        private void coordinate(int nodeIndex, int step, Write write) {
            ModelReplica replica = nodes.get(nodeIndex).replica;
            KeyRecord before = replica.applied.record();
            long hlc = replica.clock
                    .nextTimestamp(NOW_MILLIS + random.nextInt(50), WriteApplier.timestampFloor(before, write))
                    .hlc();
            LocalWriteResult outcome = replica.coordination.write(replica.applied, write, hlc, SMALL_LIMITS);
            if (write.mode() == SiblingsMode.LWW) {
                assertThat(outcome)
                        .as("seed %d, step %d", seed, step)
                        .isNotInstanceOf(LocalWriteResult.TooManySiblings.class);
            }
            if (outcome instanceof LocalWriteResult.Accepted accepted) {
                if (write.mode() == SiblingsMode.LWW) {
                    assertThat(accepted.stored().record().siblings()).hasSize(1);
                }
                replica.applied = accepted.stored();
                contexts.add(accepted.context());
                if (hlc > newestHlc || (hlc == newestHlc && accepted.dot().compareTo(newestDot) > 0)) {
                    newestHlc = hlc;
                    newestDot = accepted.dot();
                    newestValue = write.content().value().toString();
                }
            }
        }

        /** Writes stop and replicas exchange, in any order. */
        KeyRecord converge() {
            for (int round = 0; round < 2; round++) {
                int first = random.nextInt(3);
                for (int i = 0; i < 9; i++) {
                    nodes.get((first + i) % 3).receive(nodes.get(i / 3));
                }
            }
            KeyRecord firstRecord = nodes.get(0).record();
            for (ScenarioNode other : nodes) {
                assertThat(other.record().hasSameVersions(firstRecord))
                        .as("seed %d", seed)
                        .isTrue();
            }
            return firstRecord;
        }

        void assertConvergesToNewest() {
            assertThat(visibleValues(converge())).as("seed %d", seed).containsExactly(newestValue);
        }
    }
}
