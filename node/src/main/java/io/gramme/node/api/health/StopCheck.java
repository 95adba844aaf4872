package io.gramme.node.api.health;

import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether members may stop now. They may unless a request that succeeds at present would then fail, on any
 * other member or on all of them. A member that is hung or cut off therefore passes this check. Pure.
 */
final class StopCheck {
    private static final Set<Condition> HARMFUL = EnumSet.of(
            Condition.DISK_FULL,
            Condition.DRAINING,
            Condition.RESTORED,
            Condition.CLOCK_AHEAD,
            Condition.UNTRUSTED,
            Condition.STRONG_REJOINING);

    private static final int MAX_CAUSES = 5;

    private final Ring ring;
    private final MemberLinks links;
    private final Set<Integer> stopping;

    private enum Ability {
        READ("reads", Availability::isReadable),
        WRITE("writes", (nodes, partition) -> nodes.isWritable(partition) && nodes.hasTargetQuorum(partition)),
        STRONG_READ("reads of strong keys", (nodes, partition) -> nodes.hasStrongMajority(partition, false)),
        STRONG_WRITE("changes of strong keys", (nodes, partition) -> nodes.hasStrongMajority(partition, true));

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        private final BiPredicate<Availability, Integer> test;

        private final String description;

        Ability(String description, BiPredicate<Availability, Integer> test) {
            this.description = description;
            this.test = test;
        }
    }

    /** What a member that takes requests can do before and after the stop; {@code after} is null if it stops. */
    private record Change(Availability before, @Nullable Availability after) {
        boolean risksFallback(int partition) {
            return after != null && after.size() < before.size() && before.sharesFallbacks(partition);
        }
    }

    /** @param stopping members of one region */
    StopCheck(Ring ring, MemberLinks links, List<Member> stopping) {
        this.ring = ring.seenFromRegion(stopping.get(0).region());
        this.links = links;
        this.stopping = stopping.stream().map(Member::index).collect(Collectors.toSet());
    }

    /**
     * Describes the outage that the stop would cause, and why. Returns {@code null} if it causes none.
     *
     * @param running the members that respond, including those that do not serve yet
     */
    @Nullable
    String outage(HealthInputs inputs, Set<Integer> running) {
        // No moment is better than another for the only member of a region, and a filling region has no clients.
        if (ring.localMembers().size() == 1 || !ring.region().isServing()) {
            return null;
        }
        String failures = describeFailures(inputs.quorums(), false);
        for (var bucket : inputs.local().bucketQuorums().entrySet()) {
            String ofBucket = failures.isEmpty() ? describeFailures(bucket.getKey(), true) : "";
            failures =
                    ofBucket.isEmpty() ? failures : ofBucket + " in buckets with the quorums of " + bucket.getValue();
        }
        if (failures.isEmpty()) {
            failures = describeLastCopies(running);
        }
        return failures.isEmpty() ? null : failures + ", because " + describeCauses();
    }

    /** Owners that run, but cannot serve reads yet, may need the stopping members to recover. */
    private String describeLastCopies(Set<Integer> running) {
        long count = IntStream.range(0, ring.shape().partitions().count())
                .mapToObj(p -> Arrays.stream(ring.current(p).toArray())
                        .boxed()
                        .filter(running::contains)
                        .toList())
                .filter(owners -> !stopping.containsAll(owners)
                        && owners.stream().anyMatch(this::servesReads)
                        && owners.stream().filter(this::servesReads).allMatch(stopping::contains))
                .count();
        return count == 0 ? "" : count + " partitions would have no readable copy";
    }

    private boolean servesReads(int node) {
        Set<Condition> conditions = links.conditions().get(node);
        return conditions != null && !conditions.contains(Condition.UNTRUSTED);
    }

    /** Whether requests with these quorums would begin to fail. */
    boolean harms(CoordinatorSettings quorums) {
        return !describeFailures(quorums, false).isEmpty();
    }

    /** @param ifAvoidable whether to ignore quorums that need the stopping members even in a healthy cluster */
    private String describeFailures(CoordinatorSettings quorums, boolean ifAvoidable) {
        List<Change> changes = changes(quorums);
        Map<Integer, Set<Condition>> others = new HashMap<>();
        ring.localMembers().forEach(member -> others.put(member.index(), Set.of()));
        others.keySet().removeAll(stopping);
        Availability healthy = new Availability(ring, quorums, others);
        List<String> failures = new ArrayList<>();
        for (Ability ability : Ability.values()) {
            long count = IntStream.range(0, ring.shape().partitions().count())
                    .filter(p -> isLost(ability, p, changes) && (!ifAvoidable || ability.test.test(healthy, p)))
                    .count();
            if (count > 0) {
                failures.add(ability.description + " in " + count + " partitions");
            }
        }
        return failures.isEmpty() ? "" : String.join(" and ", failures) + " would fail";
    }

    /** Members with the same cut links can do the same, so one stands for all of them. */
    private List<Change> changes(CoordinatorSettings quorums) {
        List<Change> changes = new ArrayList<>();
        Set<Set<Integer>> seen = new HashSet<>();
        links.conditions().forEach((node, conditions) -> {
            boolean stops = stopping.contains(node);
            if (ring.isLocal(node)
                    && !conditions.contains(Condition.DRAINING)
                    && (stops || seen.add(links.cutsOf(node)))) {
                changes.add(new Change(
                        new Availability(ring, quorums, links.reachableFrom(node, Set.of())),
                        stops ? null : new Availability(ring, quorums, links.reachableFrom(node, stopping))));
            }
        });
        return changes;
    }

    private static boolean isLost(Ability ability, int partition, List<Change> changes) {
        boolean wasServed = false;
        boolean isServed = false;
        for (Change change : changes) {
            boolean before = ability.test.test(change.before, partition);
            boolean after = change.after != null && ability.test.test(change.after, partition);
            if (change.after != null
                    && ((before && !after) || (ability == Ability.WRITE && change.risksFallback(partition)))) {
                return true;
            }
            wasServed |= before;
            isServed |= after;
        }
        return wasServed && !isServed;
    }

    private String describeCauses() {
        List<Member> others = ring.localMembers().stream()
                .filter(member -> !stopping.contains(member.index()))
                .toList();
        List<String> causes = new ArrayList<>();
        for (Member member : others) {
            Set<Condition> conditions = links.conditions().get(member.index());
            if (conditions == null) {
                causes.add(member.name() + " is down, cut off, stalled or still starting");
                continue;
            }
            conditions.stream()
                    .filter(HARMFUL::contains)
                    .forEach(condition -> causes.add(member.name() + " reports " + condition.text()));
            others.stream()
                    .filter(other -> links.conditions().containsKey(other.index())
                            && links.cutsOf(member.index()).contains(other.index()))
                    .forEach(other -> causes.add(member.name() + " cannot reach " + other.name()));
        }
        return causes.isEmpty()
                ? "their quorums need every owner; use at least three nodes, with R and W below N"
                : causes.stream().limit(MAX_CAUSES).collect(Collectors.joining(", and "));
    }
}
