package io.gramme.node.replication.purge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.PurgeMessage.Holding;
import io.gramme.node.cluster.transport.PurgeMessage.HoldingsReport;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeItem;
import io.gramme.node.replication.purge.PurgeEffect.Apply;
import io.gramme.node.replication.purge.PurgeEffect.AskHoldings;
import io.gramme.node.replication.purge.PurgeEffect.Finish;
import io.gramme.node.replication.purge.PurgeEffect.Prepare;
import io.gramme.node.replication.purge.PurgeRound.Parties;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares rounds with a direct statement of the purge conditions, under reordered, lost and duplicated replies. */
class PurgeRoundPropertyTest {
    private static final int ROUNDS = 20_000;

    /** Every node's replies, chosen before the round starts. */
    private static final class World {
        final SeededRandomness random;
        final int[] owners;
        final int[] members;
        final List<PurgeItem> items;
        final Holding[][] prepared;
        final Holding[][] applied;
        final boolean[] clean;
        final boolean[] silentFirst;
        final boolean[] silentMember;
        final boolean[] silentLast;

        World(long seed) {
            random = new SeededRandomness(seed);
            members = IntStream.range(0, 1 + random.nextInt(5)).toArray();
            owners = IntStream.range(0, 1 + random.nextInt(Math.min(3, members.length)))
                    .toArray();
            items = IntStream.range(0, 1 + random.nextInt(4))
                    .mapToObj(i -> new PurgeItem(Key.of("b", "k" + i), i, random.nextInt(4) == 0))
                    .toList();
            double faultRate = random.nextInt(3) * 0.1;
            prepared = drawHoldings(faultRate, Holding.SAME);
            applied = drawHoldings(faultRate, Holding.LISTED);
            clean = flags(1 - faultRate / 2);
            silentFirst = flags(faultRate / 3);
            silentMember = flags(faultRate / 3);
            silentLast = flags(faultRate / 3);
        }

        private boolean[] flags(double likely) {
            boolean[] flags = new boolean[members.length];
            for (int i = 0; i < flags.length; i++) {
                flags[i] = random.nextDouble() < likely;
            }
            return flags;
        }

        private Holding[][] drawHoldings(double faultRate, Holding normal) {
            Holding[][] table = new Holding[members.length][items.size()];
            for (Holding[] row : table) {
                for (int i = 0; i < row.length; i++) {
                    row[i] = random.nextDouble() < faultRate ? Holding.values()[random.nextInt(4)] : normal;
                }
            }
            return table;
        }

        /** Evaluates the purge conditions for one item, without any messages. */
        boolean isPurged(int item) {
            boolean all = IntStream.of(members).allMatch(node -> clean[node] && !silentMember[node]);
            boolean agreed = IntStream.of(owners).allMatch(node -> !silentFirst[node] && prepared[node][item].agrees());
            boolean done = IntStream.of(owners).allMatch(node -> applied[node][item] == Holding.LISTED);
            return all && agreed && done && allRepliedToApply();
        }

        /** Whether all owners reply to the purge request. The driving owner is sent only the remaining items. */
        private boolean allRepliedToApply() {
            boolean others = IntStream.of(owners).skip(1).noneMatch(node -> silentLast[node]);
            return others && !silentLast[0];
        }
    }

    /** Carries messages between a round and its world in a random order. */
    private static final class Run {
        final World world;
        final PurgeRound round;
        final List<PurgeEffect> inFlight = new ArrayList<>();
        final boolean[][] applySent;
        int preparedOwners;
        int reports;

        @Nullable
        PurgeResult result;

        Run(World world) {
            this.world = world;
            this.applySent = new boolean[world.members.length][world.items.size()];
            this.round = new PurgeRound(new Parties(0, world.owners, world.members), world.items);
        }

        PurgeResult runToEnd() {
            take(round.start());
            while (!inFlight.isEmpty()) {
                PurgeEffect effect = inFlight.remove(world.random.nextInt(inFlight.size()));
                take(respond(effect));
                if (world.random.nextInt(10) == 0) {
                    take(respond(effect));
                }
            }
            return java.util.Objects.requireNonNull(result);
        }

        private void take(List<PurgeEffect> effects) {
            for (PurgeEffect effect : effects) {
                if (effect instanceof Finish finish) {
                    assertThat(result).isNull();
                    result = finish.result();
                } else {
                    inFlight.add(effect);
                }
                if (effect instanceof AskHoldings) {
                    assertThat(preparedOwners)
                            .as("asked for holdings before all owners agreed")
                            .isGreaterThanOrEqualTo(world.owners.length);
                } else if (effect instanceof Apply apply) {
                    onApply(apply);
                }
            }
        }

        private void onApply(Apply apply) {
            assertThat(reports).isGreaterThanOrEqualTo(world.members.length);
            for (PurgeItem item : apply.items()) {
                int number = world.items.indexOf(item);
                applySent[apply.node()][number] = true;
                for (int owner : world.owners) {
                    assertThat(world.prepared[owner][number].agrees()).isTrue();
                    boolean before = owner == 0 || apply.node() != 0 || applySent[owner][number];
                    assertThat(before).as("this node purges last").isTrue();
                }
            }
        }

        private List<PurgeEffect> respond(PurgeEffect effect) {
            if (effect instanceof Prepare prepare) {
                if (world.silentFirst[prepare.node()]) {
                    return round.onSilent(prepare.node());
                }
                preparedOwners++;
                return round.onHoldings(prepare.node(), holdingsOf(world.prepared[prepare.node()], prepare.items()));
            } else if (effect instanceof AskHoldings ask) {
                if (world.silentMember[ask.node()]) {
                    return round.onSilent(ask.node());
                }
                reports++;
                return round.onReport(ask.node(), new HoldingsReport(!world.clean[ask.node()], false));
            }
            Apply apply = (Apply) effect;
            return world.silentLast[apply.node()]
                    ? round.onSilent(apply.node())
                    : round.onHoldings(apply.node(), holdingsOf(world.applied[apply.node()], apply.items()));
        }

        private List<Holding> holdingsOf(Holding[] all, List<PurgeItem> items) {
            return items.stream().map(item -> all[world.items.indexOf(item)]).toList();
        }
    }

    @Test
    void purgesExactlyTheItemsThatMeetTheConditions() {
        int purges = 0;
        for (long seed = 0; seed < ROUNDS; seed++) {
            World world = new World(seed);
            PurgeResult result = new Run(world).runToEnd();
            int trimmed = 0;
            int purged = 0;
            for (int item = 0; item < world.items.size(); item++) {
                boolean trim = world.items.get(item).trim();
                trimmed += world.isPurged(item) && trim ? 1 : 0;
                purged += world.isPurged(item) && !trim ? 1 : 0;
            }
            int left = world.items.size() - trimmed - purged;
            assertThat(result.purged()).as("seed %d: purged", seed).isEqualTo(purged);
            assertThat(result.trimmed()).as("seed %d: trimmed", seed).isEqualTo(trimmed);
            assertThat(result.remaining()).as("seed %d: left", seed).isEqualTo(left);
            assertThat(result.first() == null)
                    .as("seed %d: a reason if anything is left", seed)
                    .isEqualTo(left == 0);
            purges += purged;
        }
        assertThat(purges).as("the worlds are not all troubled").isGreaterThan(ROUNDS / 2);
    }
}
