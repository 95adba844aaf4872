package io.gramme.node.replication.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Choices;
import io.gramme.node.replication.coordinator.NaiveTally;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.read.ReadEffect.Answer;
import io.gramme.node.replication.coordinator.read.ReadEffect.Ask;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.SipHash;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.ReplicaSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Compares the core with a model that recomputes everything from each node's actual copy. */
class ReadCorePropertyTest {
    private static final int SEEDS = 20_000;
    private static final SipHash TREE_KEY = SipHash.withKey(3, 4);
    private static final KeyRecord OLD = record(1);
    private static final KeyRecord NEW = record(2);
    private static final KeyRecord OTHER = other();

    /** The first or second version of one writer. */
    private static KeyRecord record(int version) {
        Dot dot = new Dot(7, version);
        Content content = Content.value(ValueBytes.of("v" + version), "", 1);
        CausalContext context = CausalContext.EMPTY;
        for (int i = 1; i <= version; i++) {
            context = context.with(new Dot(7, i), i);
        }
        return new KeyRecord(
                context, List.of(new Sibling(dot, version, content, null, List.of())), SiblingsMode.KEEP, List.of());
    }

    private static KeyRecord other() {
        Dot dot = new Dot(9, 1);
        Content content = Content.value(ValueBytes.of("w"), "", 1);
        return new KeyRecord(
                CausalContext.of(dot, 5),
                List.of(new Sibling(dot, 5, content, null, List.of())),
                SiblingsMode.KEEP,
                List.of());
    }

    private enum Kind {
        HOLDS,
        ABSENT,
        BROKEN
    }

    private record Copy(Kind kind, @Nullable KeyRecord record, Set<Integer> keptFor) {}

    private record Case(
            ConsistencyLevel level, ReadCore.Options options, int replicas, int self, List<Integer> fallbacks) {
        PreferenceList preferences(Set<Integer> usable) {
            int[] owners = new int[replicas];
            for (int i = 0; i < replicas; i++) {
                owners[i] = i;
            }
            int[] others = fallbacks.stream().mapToInt(Integer::intValue).toArray();
            return new PreferenceList(ReplicaSet.of(owners), ReplicaSet.EMPTY, self, others, usable::contains);
        }
    }

    /** The model: each node's copy, the nodes that were queried and those that replied. */
    private static final class Twin {
        final Case scenario;
        final Map<Integer, Copy> copies;
        final Map<Integer, Boolean> asked = new LinkedHashMap<>();
        final Map<Integer, Integer> repairs = new HashMap<>();
        final Set<Integer> replied = new TreeSet<>();
        final Set<Integer> onlyDigest = new TreeSet<>();
        final Set<Integer> matched = new TreeSet<>();

        @Nullable
        KeyRecord merged;

        Twin(Case scenario, Map<Integer, Copy> copies) {
            this.scenario = scenario;
            this.copies = copies;
        }

        @Nullable
        Answer apply(List<ReadEffect> effects) {
            Answer answer = null;
            for (ReadEffect effect : effects) {
                if (effect instanceof Ask ask) {
                    boolean again = asked.containsKey(ask.node());
                    assertThat(!again || onlyDigest.contains(ask.node())).isTrue();
                    onlyDigest.remove(ask.node());
                    replied.remove(ask.node());
                    asked.put(ask.node(), ask.full());
                } else if (effect instanceof Repair repair) {
                    repairs.merge(repair.node(), 1, Integer::sum);
                } else if (effect instanceof Answer next) {
                    assertThat(answer).isNull();
                    answer = next;
                }
            }
            return answer;
        }

        List<Integer> pending() {
            return asked.keySet().stream()
                    .filter(node -> !replied.contains(node))
                    .toList();
        }

        /** Delivers a node's reply to the core. */
        List<ReadEffect> deliverReply(ReadCore core, int node, boolean small) {
            Copy copy = copies.get(node);
            replied.add(node);
            int[] keptFor = copy.keptFor.stream().mapToInt(Integer::intValue).toArray();
            KeyRecord record = copy.record;
            if (record == null) {
                return copy.kind == Kind.ABSENT ? core.onAbsent(node) : core.onError(node, "broken");
            }
            if (Boolean.TRUE.equals(asked.get(node)) || small) {
                merged = merged == null ? record : KeyRecord.merge(merged, record);
                match();
                return core.onRecord(node, keptFor, record);
            }
            onlyDigest.add(node);
            match();
            return core.onDigest(node, keptFor, record.versionHash(TREE_KEY), record.hlc());
        }

        /** A digest counts from the moment at which it matched the merged record or a received record. */
        private void match() {
            for (int node : onlyDigest) {
                KeyRecord own = copies.get(node).record;
                boolean seen = asked.keySet().stream()
                        .filter(other -> replied.contains(other) && !onlyDigest.contains(other))
                        .map(other -> copies.get(other).record)
                        .anyMatch(other -> other != null && own != null && other.sameVersions(own));
                KeyRecord all = merged;
                if (seen || (all != null && own != null && all.sameVersions(own))) {
                    matched.add(node);
                }
            }
        }

        boolean votes(int node) {
            Copy copy = copies.get(node);
            boolean owner = node < scenario.replicas;
            boolean verified = replied.contains(node) && (!onlyDigest.contains(node) || matched.contains(node));
            return (verified || matched.contains(node))
                    && (copy.kind == Kind.HOLDS || (copy.kind == Kind.ABSENT && owner));
        }

        boolean isReached() {
            NaiveTally tally = new NaiveTally();
            int owners = 0;
            for (int node : asked.keySet()) {
                if (votes(node)) {
                    boolean owner = node < scenario.replicas;
                    owners += owner ? 1 : 0;
                    tally.add(owner ? Set.of(node) : copies.get(node).keptFor);
                }
            }
            return tally.count() >= scenario.level.count() && owners >= scenario.level.owners();
        }

        boolean isCovered() {
            CausalContext required = scenario.options.readAfter();
            KeyRecord known = merged;
            return required == null || (known != null && known.context().covers(required));
        }
    }

    @Test
    void completesWhenTheModelDoesWithAllReceivedVersions() {
        int completed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Choices choices = Choices.seeded(seed);
            Set<Integer> usable = new HashSet<>();
            Case scenario = draw(choices, usable);
            completed += run("seed " + seed, scenario, usable, choices) ? 1 : 0;
        }
        assertThat(completed).isGreaterThan(8_000);
    }

    /** Three owners reply in every order. Each has no copy, an old, new or concurrent copy, or a broken disk. */
    @Test
    void matchesTheModelForAllCopiesAndReplyOrdersOfThreeOwners() {
        int runs = 0;
        for (int r = 1; r <= 3; r++) {
            for (boolean digests : new boolean[] {true, false}) {
                ReadCore.Options options = new ReadCore.Options(false, null, digests);
                Case scenario = new Case(new ConsistencyLevel(r, 0, true), options, 3, 0, List.of());
                Choices.All choices = new Choices.All();
                do {
                    run("R=" + r + " run " + runs++, scenario, Set.of(0, 1, 2), choices);
                } while (choices.advance());
            }
        }
        assertThat(runs).isGreaterThan(10_000);
    }

    private static boolean run(String name, Case scenario, Set<Integer> usable, Choices choices) {
        Twin model = new Twin(scenario, copies(choices, scenario));
        ReadCore core = new ReadCore(
                scenario.level, scenario.preferences(usable), scenario.options, record -> record.versionHash(TREE_KEY));
        if (core.refusal() != null) {
            return false;
        }
        int spare = spareSlots(scenario, usable, choices);
        Answer answer = model.apply(core.start(spare));
        assertThat(answer).isNull();
        boolean reached = false;
        while (!model.pending().isEmpty()) {
            List<Integer> pending = model.pending();
            int node = pending.get(choices.next(pending.size()));
            Answer now =
                    model.apply(model.deliverReply(core, node, scenario.options.digests() && choices.next(2) == 0));
            if (answer == null && model.isReached() && model.isCovered()) {
                assertThat(now).as("%s: reached", name).isNotNull();
                assertThat(now.result().failure()).as(name).isNull();
                assertThat(now.merged()).as(name).isEqualTo(model.merged);
                reached = true;
            } else if (now != null) {
                assertThat(answer).as("%s: answered twice", name).isNull();
                assertThat(now.result().failure()).as("%s: not reached", name).isNotNull();
                assertThat(now.result().outcome()).isEqualTo(Outcome.NONE);
            }
            answer = now == null ? answer : now;
        }
        assertThat(answer).as("%s: all replicas responded", name).isNotNull();
        checkRepairs(name, model);
        if (spare != 0) {
            checkSpares(name, model, spare, reached);
        }
        return reached;
    }

    /** Leaves out the last owners in half of the reads whose owners are all usable. */
    private static int spareSlots(Case scenario, Set<Integer> usable, Choices choices) {
        boolean allUsable = IntStream.range(0, scenario.replicas).allMatch(usable::contains);
        return allUsable && choices.next(2) == 0 ? (1 << scenario.replicas) - (1 << scenario.level.count()) : 0;
    }

    /** The spare owners stay unqueried if and only if the first owners agree and satisfy the read. */
    private static void checkSpares(String name, Twin model, int spare, boolean reached) {
        List<Copy> first = IntStream.range(0, model.scenario.level.count())
                .mapToObj(model.copies::get)
                .toList();
        Copy one = first.get(0);
        CausalContext required = model.scenario.options.readAfter();
        boolean suffice = first.stream().allMatch(one::equals)
                && one.kind != Kind.BROKEN
                && (required == null
                        || (one.record != null && one.record.context().covers(required)));
        for (int owner = 0; owner < model.scenario.replicas; owner++) {
            if ((spare & (1 << owner)) != 0) {
                assertThat(model.asked.containsKey(owner))
                        .as("%s: %s", name, model.copies)
                        .isEqualTo(!suffice);
            }
        }
        assertThat(reached || !suffice).as(name).isTrue();
    }

    /** An owner is repaired if and only if it replied and its copy is behind the merge of all replies. */
    private static void checkRepairs(String name, Twin model) {
        KeyRecord all = model.merged;
        Set<Integer> behind = new TreeSet<>();
        for (int owner = 0; owner < model.scenario.replicas && all != null; owner++) {
            Copy copy = model.copies.get(owner);
            KeyRecord own = copy.record;
            boolean replied = model.asked.containsKey(owner) && copy.kind != Kind.BROKEN;
            if (replied && (own == null || !own.sameVersions(all))) {
                behind.add(owner);
            }
        }
        assertThat(model.repairs.keySet()).as("%s: %s", name, model.copies).isEqualTo(behind);
        assertThat(model.repairs.values()).allMatch(times -> times == 1);
    }

    private static Map<Integer, Copy> copies(Choices random, Case scenario) {
        Map<Integer, Copy> copies = new HashMap<>();
        for (int owner = 0; owner < scenario.replicas; owner++) {
            copies.put(owner, copy(random, Set.of()));
        }
        for (int fallback : scenario.fallbacks) {
            Set<Integer> keptFor = new TreeSet<>();
            keptFor.add(random.next(scenario.replicas));
            if (random.next(3) == 0) {
                keptFor.add(random.next(scenario.replicas));
            }
            copies.put(fallback, copy(random, keptFor));
        }
        return copies;
    }

    private static Copy copy(Choices random, Set<Integer> keptFor) {
        return switch (random.next(5)) {
            case 0 -> new Copy(Kind.ABSENT, null, Set.of());
            case 1 -> new Copy(Kind.BROKEN, null, Set.of());
            case 2 -> new Copy(Kind.HOLDS, OLD, keptFor);
            case 3 -> new Copy(Kind.HOLDS, OTHER, keptFor);
            default -> new Copy(Kind.HOLDS, NEW, keptFor);
        };
    }

    private static Case draw(Choices random, Set<Integer> usable) {
        int replicas = 1 + random.next(4);
        List<Integer> fallbacks = new ArrayList<>();
        for (int i = random.next(4); i > 0; i--) {
            fallbacks.add(10 + i);
        }
        int self = random.next(3) == 0 ? 99 : random.next(replicas);
        for (int node = 0; node < replicas; node++) {
            if (random.next(4) > 0) {
                usable.add(node);
            }
        }
        usable.addAll(fallbacks);
        ConsistencyLevel level =
                new ConsistencyLevel(1 + random.next(replicas), random.next(4) == 0 ? 1 : 0, random.next(5) > 0);
        CausalContext after = random.next(4) == 0 ? NEW.context() : null;
        return new Case(level, new ReadCore.Options(false, after, random.next(4) > 0), replicas, self, fallbacks);
    }
}
