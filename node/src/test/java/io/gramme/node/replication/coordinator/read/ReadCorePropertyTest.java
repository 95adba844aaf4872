package io.gramme.node.replication.coordinator.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Choices;
import io.gramme.node.replication.coordinator.NaiveTally;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.quorum.ConsistencyLevel;
import io.gramme.node.replication.coordinator.quorum.PreferenceList;
import io.gramme.node.replication.coordinator.read.ReadEffect.QueryReplica;
import io.gramme.node.replication.coordinator.read.ReadEffect.Repair;
import io.gramme.node.replication.coordinator.read.ReadEffect.Respond;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the core with a model that recomputes everything from each node's actual copy. */
@Tag("full")
class ReadCorePropertyTest {
    private static final int SEEDS = 20_000;
    private static final SipHash TREE_KEY = SipHash.withKey(3, 4);
    private static final KeyRecord OLD = record(1);
    private static final KeyRecord NEW = record(2);
    private static final KeyRecord CONCURRENT = concurrentRecord();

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

    private static KeyRecord concurrentRecord() {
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

    private record Copy(Kind kind, @Nullable KeyRecord record, Set<Integer> hintedFor) {}

    private record Case(
            ConsistencyLevel level, ReadCore.Options options, int replicas, int self, List<Integer> fallbacks) {
        PreferenceList preferences(Set<Integer> usable) {
            int[] owners = new int[replicas];
            for (int i = 0; i < replicas; i++) {
                owners[i] = i;
            }
            int[] fallbackNodes = fallbacks.stream().mapToInt(Integer::intValue).toArray();
            return new PreferenceList(ReplicaSet.of(owners), ReplicaSet.EMPTY, self, fallbackNodes, usable::contains);
        }
    }

    /** The model: each node's copy, the nodes that were queried and those that replied. */
    private static final class Model {
        final Case scenario;
        final Map<Integer, Copy> copies;
        final Map<Integer, Boolean> queried = new LinkedHashMap<>();
        final Map<Integer, Integer> repairs = new HashMap<>();
        final Set<Integer> replied = new TreeSet<>();
        final Set<Integer> digestOnly = new TreeSet<>();
        final Set<Integer> matched = new TreeSet<>();

        @Nullable
        KeyRecord merged;

        Model(Case scenario, Map<Integer, Copy> copies) {
            this.scenario = scenario;
            this.copies = copies;
        }

        @Nullable
        Respond apply(List<ReadEffect> effects) {
            Respond response = null;
            for (ReadEffect effect : effects) {
                if (effect instanceof QueryReplica query) {
                    boolean alreadyQueried = queried.containsKey(query.node());
                    assertThat(!alreadyQueried || digestOnly.contains(query.node()))
                            .isTrue();
                    digestOnly.remove(query.node());
                    replied.remove(query.node());
                    queried.put(query.node(), query.fullRecord());
                } else if (effect instanceof Repair repair) {
                    repairs.merge(repair.node(), 1, Integer::sum);
                } else if (effect instanceof Respond next) {
                    assertThat(response).isNull();
                    response = next;
                }
            }
            return response;
        }

        List<Integer> pending() {
            return queried.keySet().stream()
                    .filter(node -> !replied.contains(node))
                    .toList();
        }

        /** Delivers a node's reply to the core. */
        List<ReadEffect> deliverReply(ReadCore core, int node, boolean smallRecord) {
            Copy copy = copies.get(node);
            replied.add(node);
            int[] hintedFor =
                    copy.hintedFor.stream().mapToInt(Integer::intValue).toArray();
            KeyRecord record = copy.record;
            if (record == null) {
                return copy.kind == Kind.ABSENT ? core.onAbsent(node) : core.onError(node, "broken");
            }
            if (Boolean.TRUE.equals(queried.get(node)) || smallRecord) {
                merged = merged == null ? record : KeyRecord.merge(merged, record);
                matchDigests();
                return core.onRecord(node, hintedFor, record);
            }
            digestOnly.add(node);
            matchDigests();
            return core.onDigest(node, hintedFor, record.versionHash(TREE_KEY), record.hlc());
        }

        /** A digest counts from the moment at which it matched the merged record or a received record. */
        private void matchDigests() {
            for (int node : digestOnly) {
                KeyRecord nodeRecord = copies.get(node).record;
                boolean matchesReceived = queried.keySet().stream()
                        .filter(other -> replied.contains(other) && !digestOnly.contains(other))
                        .map(other -> copies.get(other).record)
                        .anyMatch(other -> other != null && nodeRecord != null && other.hasSameVersions(nodeRecord));
                KeyRecord mergedRecord = merged;
                if (matchesReceived
                        || (mergedRecord != null && nodeRecord != null && mergedRecord.hasSameVersions(nodeRecord))) {
                    matched.add(node);
                }
            }
        }

        boolean countsTowardsQuorum(int node) {
            Copy copy = copies.get(node);
            boolean owner = node < scenario.replicas;
            boolean verified = replied.contains(node) && (!digestOnly.contains(node) || matched.contains(node));
            return (verified || matched.contains(node))
                    && (copy.kind == Kind.HOLDS || (copy.kind == Kind.ABSENT && owner));
        }

        boolean isQuorumReached() {
            NaiveTally tally = new NaiveTally();
            int owners = 0;
            for (int node : queried.keySet()) {
                if (countsTowardsQuorum(node)) {
                    boolean owner = node < scenario.replicas;
                    owners += owner ? 1 : 0;
                    tally.add(owner ? Set.of(node) : copies.get(node).hintedFor);
                }
            }
            return tally.count() >= scenario.level.count() && owners >= scenario.level.ownersNeeded();
        }

        boolean isCovered() {
            CausalContext required = scenario.options.readAfter();
            KeyRecord mergedRecord = merged;
            return required == null
                    || (mergedRecord != null && mergedRecord.context().covers(required));
        }
    }

    @Test
    void completesWhenTheModelDoesWithAllReceivedVersions() {
        int completed = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Choices choices = Choices.seeded(seed);
            Set<Integer> usable = new HashSet<>();
            Case scenario = randomCase(choices, usable);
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
        Model model = new Model(scenario, randomCopies(choices, scenario));
        ReadCore core = new ReadCore(
                scenario.level, scenario.preferences(usable), scenario.options, record -> record.versionHash(TREE_KEY));
        if (core.checkReachable() != null) {
            return false;
        }
        int spareMask = spareSlots(scenario, usable, choices);
        Respond response = model.apply(core.start(spareMask));
        assertThat(response).isNull();
        boolean reached = false;
        while (!model.pending().isEmpty()) {
            List<Integer> pending = model.pending();
            int node = pending.get(choices.next(pending.size()));
            Respond newResponse =
                    model.apply(model.deliverReply(core, node, scenario.options.digests() && choices.next(2) == 0));
            if (response == null && model.isQuorumReached() && model.isCovered()) {
                assertThat(newResponse).as("%s: reached", name).isNotNull();
                assertThat(newResponse.result().failure()).as(name).isNull();
                assertThat(newResponse.merged()).as(name).isEqualTo(model.merged);
                reached = true;
            } else if (newResponse != null) {
                assertThat(response).as("%s: responded twice", name).isNull();
                assertThat(newResponse.result().failure())
                        .as("%s: not reached", name)
                        .isNotNull();
                assertThat(newResponse.result().outcome()).isEqualTo(Outcome.NONE);
            }
            response = newResponse == null ? response : newResponse;
        }
        assertThat(response).as("%s: all replicas responded", name).isNotNull();
        checkRepairs(name, model);
        if (spareMask != 0) {
            checkSpares(name, model, spareMask, reached);
        }
        return reached;
    }

    /** Leaves out the last owners in half of the reads whose owners are all usable. */
    private static int spareSlots(Case scenario, Set<Integer> usable, Choices choices) {
        boolean allUsable = IntStream.range(0, scenario.replicas).allMatch(usable::contains);
        return allUsable && choices.next(2) == 0 ? (1 << scenario.replicas) - (1 << scenario.level.count()) : 0;
    }

    /** The spare owners stay unqueried if and only if the first owners agree and satisfy the read. */
    private static void checkSpares(String name, Model model, int spareMask, boolean reached) {
        List<Copy> firstCopies = IntStream.range(0, model.scenario.level.count())
                .mapToObj(model.copies::get)
                .toList();
        Copy firstCopy = firstCopies.get(0);
        CausalContext required = model.scenario.options.readAfter();
        boolean firstOwnersSuffice = firstCopies.stream().allMatch(firstCopy::equals)
                && firstCopy.kind != Kind.BROKEN
                && (required == null
                        || (firstCopy.record != null
                                && firstCopy.record.context().covers(required)));
        for (int owner = 0; owner < model.scenario.replicas; owner++) {
            if ((spareMask & (1 << owner)) != 0) {
                assertThat(model.queried.containsKey(owner))
                        .as("%s: %s", name, model.copies)
                        .isEqualTo(!firstOwnersSuffice);
            }
        }
        assertThat(reached || !firstOwnersSuffice).as(name).isTrue();
    }

    /** An owner is repaired if and only if it replied and its copy is behind the merge of all replies. */
    private static void checkRepairs(String name, Model model) {
        KeyRecord mergedRecord = model.merged;
        Set<Integer> staleOwners = new TreeSet<>();
        for (int owner = 0; owner < model.scenario.replicas && mergedRecord != null; owner++) {
            Copy copy = model.copies.get(owner);
            KeyRecord nodeRecord = copy.record;
            boolean replied = model.queried.containsKey(owner) && copy.kind != Kind.BROKEN;
            if (replied && (nodeRecord == null || !nodeRecord.hasSameVersions(mergedRecord))) {
                staleOwners.add(owner);
            }
        }
        assertThat(model.repairs.keySet()).as("%s: %s", name, model.copies).isEqualTo(staleOwners);
        assertThat(model.repairs.values()).allMatch(times -> times == 1);
    }

    private static Map<Integer, Copy> randomCopies(Choices choices, Case scenario) {
        Map<Integer, Copy> copies = new HashMap<>();
        for (int owner = 0; owner < scenario.replicas; owner++) {
            copies.put(owner, randomCopy(choices, Set.of()));
        }
        for (int fallback : scenario.fallbacks) {
            Set<Integer> hintedFor = new TreeSet<>();
            hintedFor.add(choices.next(scenario.replicas));
            if (choices.next(3) == 0) {
                hintedFor.add(choices.next(scenario.replicas));
            }
            copies.put(fallback, randomCopy(choices, hintedFor));
        }
        return copies;
    }

    private static Copy randomCopy(Choices choices, Set<Integer> hintedFor) {
        return switch (choices.next(5)) {
            case 0 -> new Copy(Kind.ABSENT, null, Set.of());
            case 1 -> new Copy(Kind.BROKEN, null, Set.of());
            case 2 -> new Copy(Kind.HOLDS, OLD, hintedFor);
            case 3 -> new Copy(Kind.HOLDS, CONCURRENT, hintedFor);
            default -> new Copy(Kind.HOLDS, NEW, hintedFor);
        };
    }

    private static Case randomCase(Choices choices, Set<Integer> usable) {
        int replicas = 1 + choices.next(4);
        List<Integer> fallbacks = new ArrayList<>();
        for (int i = choices.next(4); i > 0; i--) {
            fallbacks.add(10 + i);
        }
        int self = choices.next(3) == 0 ? 99 : choices.next(replicas);
        for (int node = 0; node < replicas; node++) {
            if (choices.next(4) > 0) {
                usable.add(node);
            }
        }
        usable.addAll(fallbacks);
        ConsistencyLevel level =
                new ConsistencyLevel(1 + choices.next(replicas), choices.next(4) == 0 ? 1 : 0, choices.next(5) > 0);
        CausalContext readAfter = choices.next(4) == 0 ? NEW.context() : null;
        return new Case(level, new ReadCore.Options(false, readAfter, choices.next(4) > 0), replicas, self, fallbacks);
    }
}
