package io.gramme.node.cluster.topology;

import io.gramme.common.text.Units;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.Presence.Observation;
import io.gramme.node.cluster.membership.Presence.Observed;
import io.gramme.node.cluster.membership.Presence.Spare;
import io.gramme.node.cluster.topology.Brake.Kind;
import io.gramme.node.cluster.topology.ReplacementStatus.Outage;
import io.gramme.node.cluster.topology.ReplacementStatus.Stage;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.ProvisionalNames;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.JoiningNode;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanCost;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides from one observation whether a spare replaces a member that is down. A removal is final, so the rules accept
 * only the plain case: one dead member of a region that is otherwise at rest. Pure and immutable.
 */
final class ReplacementRules {
    /** How long the other members must have been up, unless the delay is shorter. */
    static final long STEADY_MILLIS = 300_000;

    /** Without a spare, missing copies are overdue after the recommended delay. */
    static final long DEFAULT_DELAY_MILLIS = 1_800_000;

    /** Allows for garbage in the log, compaction and the error of the estimate. */
    private static final double SPACE_FACTOR = 2.25;

    private static final int MIN_REPLICAS = 3;
    private static final Brake NO_SPARE =
            new Brake(Kind.NO_SPARE, "no spare is running; start a node with node.replaceAfter");

    private static final Set<Condition> UNFIT = EnumSet.of(
            Condition.DISK_FULL,
            Condition.DRAINING,
            Condition.RESTORED,
            Condition.UNTRUSTED,
            Condition.STRONG_REJOINING,
            Condition.STRONG_NEEDS_RECOVERY,
            Condition.SEATLESS_DATA);

    private final Ring ring;
    private final List<Observed> members;
    private final List<Spare> spares;
    private final Observed down;
    private final boolean isRefusing;
    private final @Nullable Spare spare;
    private final long lastDelayMillis;

    private ReplacementRules(Observation observation, Observed down, int turn, long lastDelayMillis) {
        this.lastDelayMillis = lastDelayMillis;
        this.ring = observation.ring();
        this.members = observation.members();
        this.down = down;
        this.isRefusing = observation.refusing().contains(down.member());
        this.spares = observation.spares();
        this.spare = chooseSpare(turn);
    }

    /**
     * Returns the rules for the member that has been down the longest, or empty if all are up. Members that a plan
     * removes come last.
     *
     * @param turn selects among equally suitable spares, so that one without space does not block the others
     * @param lastDelayMillis the delay that applies once no spare is left
     */
    static Optional<ReplacementRules> of(Observation observation, int turn, long lastDelayMillis) {
        return observation.members().stream()
                .filter(Observed::isDown)
                .max(Comparator.comparing((Observed each) -> !isBeingRemoved(observation.ring(), each.member()))
                        .thenComparingLong(Observed::forMillis))
                .map(down -> new ReplacementRules(observation, down, turn, lastDelayMillis));
    }

    /** Returns the brake that would hold if a member of the observation died now, or {@code null} if none would. */
    static @Nullable Brake brakeIfDead(Observation observation, Observed member) {
        return observation.spares().isEmpty()
                ? NO_SPARE
                : ifDead(observation, member, 0).brake();
    }

    /** Returns the rules for each replacement that would be planned if its member died now. */
    static Map<Edit.Replace, ReplacementRules> casesIfDead(Observation observation) {
        Map<Edit.Replace, ReplacementRules> cases = new LinkedHashMap<>();
        for (int turn = 0; turn < observation.spares().size(); turn++) {
            for (Observed member : observation.members()) {
                ReplacementRules rules = ifDead(observation, member, turn);
                if (!member.isDown() && rules.brake() == null) {
                    cases.put(rules.edit(), rules);
                }
            }
        }
        return cases;
    }

    private static ReplacementRules ifDead(Observation observation, Observed member, int turn) {
        Observed dead = new Observed(member.member(), Liveness.DEAD, 0, Set.of(), member.level());
        List<Observed> members = observation.members().stream()
                .map(each -> each.equals(member) ? dead : each)
                .toList();
        Observation after = new Observation(observation.ring(), members, observation.spares(), List.of());
        return new ReplacementRules(after, dead, turn, 0);
    }

    /** A lost member keeps its state while a plan moves its partitions. */
    private static boolean isBeingRemoved(Ring ring, Member member) {
        return member.state() == MemberState.LEAVING
                || (member.state() == MemberState.LOST
                        && IntStream.range(0, ring.shape().partitions().count())
                                .noneMatch(
                                        p -> ring.ownership().targetOrCurrent(p).contains(member.index())));
    }

    /** A node that has returned with an empty disk replaces only its namesake, and excludes the other spares. */
    private @Nullable Spare chooseSpare(int turn) {
        List<Spare> namesakes =
                spares.stream().filter(each -> isNamesake(each, down.member())).toList();
        List<Spare> candidates = (namesakes.isEmpty() ? spares.stream().filter(this::isFree) : namesakes.stream())
                .filter(each -> each.node().region().isEmpty()
                        ? !ring.regions().isMultiRegion()
                        : each.node().region().equals(ring.region().name()))
                .sorted(Comparator.comparingLong(this::rank))
                .toList();
        List<Spare> best = candidates.stream()
                .filter(each -> rank(each) == rank(candidates.get(0)))
                .toList();
        return best.isEmpty() ? null : best.get(Math.floorMod(turn, best.size()));
    }

    private long rank(Spare candidate) {
        boolean suits = isInZone(candidate) && unfitness(candidate.conditions()).isEmpty();
        return suits ? remainingMillis(candidate) : Long.MAX_VALUE;
    }

    private boolean isFree(Spare candidate) {
        return ring.members().all().stream().noneMatch(member -> isNamesake(candidate, member));
    }

    private static boolean isNamesake(Spare candidate, Member member) {
        JoiningNode node = candidate.node();
        return node.name().equals(ProvisionalNames.provisionalName(member.name(), node.id()));
    }

    private boolean isInZone(Spare candidate) {
        return candidate.node().zone().equals(down.member().zone());
    }

    private long remainingMillis(Spare candidate) {
        return Math.max(0, candidate.delayMillis() - Math.min(down.forMillis(), candidate.upMillis()));
    }

    /** The delay of the chosen spare, or else of any spare. */
    long delayMillis() {
        return Stream.concat(Stream.ofNullable(spare), spares.stream())
                .mapToLong(Spare::delayMillis)
                .findFirst()
                .orElse(lastDelayMillis);
    }

    /** Returns the replacement if it is due, or {@code null}. */
    Edit.@Nullable Replace dueEdit() {
        return spare == null || outage().stage() != Stage.DUE ? null : edit();
    }

    String memberName() {
        return down.member().name();
    }

    /** The spare takes the member's weight, and so its share. */
    private Edit.Replace edit() {
        JoiningNode node = Objects.requireNonNull(spare).node();
        return new Edit.Replace(
                down.member().index(),
                new JoiningNode(
                        node.id(), node.name(), node.zone(), down.member().weight(), node.addresses(), node.region()));
    }

    Outage outage() {
        if (isBeingRemoved(ring, down.member())) {
            return outage(Stage.MOVING, null, 0, "a plan removes it from the ring");
        }
        Brake brake = brake();
        if (brake != null) {
            return braked(brake);
        }
        long remainingMillis = remainingMillis(Objects.requireNonNull(spare));
        String replacement = spare.node().name() + " replaces it ";
        return remainingMillis > 0
                ? outage(Stage.COUNTING, null, remainingMillis, replacement + "in " + format(remainingMillis))
                : outage(Stage.DUE, null, 0, replacement + "once the first live member has committed the plan");
    }

    private @Nullable Brake brake() {
        Brake brake = checkRegion();
        if (brake != null) {
            return brake;
        } else if (spare == null) {
            return NO_SPARE;
        }
        brake = checkSpare(spare);
        return brake != null ? brake : checkSources(spare);
    }

    /** Describes a committed plan that has restored no copy for longer than the delay. */
    Outage stalled(long stillMillis) {
        return new Outage(
                down.member().name(),
                "",
                Stage.MOVING,
                null,
                down.forMillis(),
                0,
                true,
                describe("a plan removes it from the ring, but no move has finished for " + format(stillMillis)));
    }

    Outage braked(Brake brake) {
        return outage(Stage.BRAKED, brake.kind(), 0, "it is not replaced, because " + brake.text());
    }

    private Outage outage(Stage stage, Brake.@Nullable Kind brake, long remainingMillis, String prospect) {
        return new Outage(
                down.member().name(),
                spare == null || stage == Stage.MOVING ? "" : spare.node().name(),
                stage,
                brake,
                down.forMillis(),
                remainingMillis,
                stage != Stage.MOVING && down.forMillis() > delayMillis(),
                describe(prospect));
    }

    private String describe(String prospect) {
        return down.member().name() + " has been down for " + format(down.forMillis()) + "; " + prospect;
    }

    private static String format(long millis) {
        long unitMillis = millis < 120_000 ? 1_000 : 60_000;
        return Units.formatMillis(Math.max(1, Math.round((double) millis / unitMillis)) * unitMillis);
    }

    /** A minority and a zone outage both have several members down. */
    private @Nullable Brake checkRegion() {
        String othersDown = names(others().filter(Observed::isDown));
        if (!othersDown.isEmpty()) {
            return new Brake(Kind.SEVERAL_DOWN, "other members are down or cut off too: " + othersDown);
        }
        boolean atRest = ring.members().all().stream().allMatch(Member::isActive)
                && ring.regions().all().stream()
                        .allMatch(region ->
                                region.isServing() && region.ownership().movingCount() == 0);
        return atRest
                ? null
                : new Brake(Kind.RING_CHANGING, "the ring is changing or has lost members; see gramme cluster status");
    }

    private @Nullable Brake checkSpare(Spare chosen) {
        String name = chosen.node().name();
        if (isRefusing) {
            return new Brake(Kind.NOT_DEAD, "it is running, and only refuses connections; correct that, or stop it");
        } else if (down.liveness() != Liveness.DEAD && !isNamesake(chosen, down.member())) {
            return new Brake(
                    Kind.NOT_DEAD,
                    (down.liveness() == Liveness.LEFT ? "it was" : "it may have been")
                            + " stopped on purpose; start it, or run gramme plan replace "
                            + down.member().name() + " " + name);
        } else if (!isInZone(chosen)) {
            return new Brake(
                    Kind.OTHER_ZONE,
                    "no spare is in its zone; start one with node.zone: "
                            + down.member().zone());
        } else if (ring.region().replicas() < MIN_REPLICAS || members.size() < MIN_REPLICAS) {
            return new Brake(Kind.FEW_REPLICAS, "partitions have fewer than three owners; use gramme plan replace");
        }
        String unfitness = unfitness(chosen.conditions());
        return unfitness.isEmpty() ? null : new Brake(Kind.UNFIT_NODE, name + " reports " + unfitness);
    }

    private @Nullable Brake checkSources(Spare chosen) {
        if (members.stream().anyMatch(each -> each.level() > ring.level().number())) {
            return new Brake(Kind.UNFINISHED_UPGRADE, "an upgrade is unfinished; run gramme cluster upgrade");
        }
        for (Observed other : others().toList()) {
            String unfitness = unfitness(other.conditions());
            if (!unfitness.isEmpty()) {
                return new Brake(Kind.UNFIT_NODE, other.member().name() + " reports " + unfitness);
            }
        }
        // A member that will be steady by the end of the countdown is no reason to report a brake.
        long steadyMillis = Math.min(STEADY_MILLIS, chosen.delayMillis());
        String unsteady = names(others().filter(other -> !other.isSteady(steadyMillis - remainingMillis(chosen))));
        return unsteady.isEmpty()
                ? null
                : new Brake(Kind.UNSTEADY_MEMBER, unsteady + " must first be up for " + format(steadyMillis));
    }

    @Nullable
    Brake checkDraft(PlanDraft draft, SizeEstimates sizes) {
        return draft instanceof PlanDraft.Valid valid
                ? checkPlan(valid.plan(), sizes)
                : new Brake(
                        Kind.UNSUITABLE_PLAN,
                        ((PlanDraft.Invalid) draft).refusal().text());
    }

    /** Checks the plan for {@link #dueEdit}, given a fresh poll of the members and the spare. */
    @Nullable
    Brake checkPlan(Plan plan, SizeEstimates sizes) {
        int receiver = ring.members().nextIndex();
        String silent = names(others().filter(
                        other -> !sizes.freeBytes().containsKey(other.member().index())));
        if (!silent.isEmpty()) {
            return new Brake(Kind.NO_RESPONSE, silent + " did not respond");
        }
        PlanCost cost = PlanCost.of(plan, sizes::bytesOf, 1);
        if (cost.pairs().stream().anyMatch(pair -> pair.to() != receiver)) {
            return new Brake(Kind.UNSUITABLE_PLAN, "other members would receive data too; use gramme plan replace");
        } else if (receiver >= PlanDraft.INDEX_WARNING_THRESHOLD) {
            return new Brake(Kind.UNSUITABLE_PLAN, "few node indices are left; use gramme plan replace");
        }
        long neededBytes = (long) (cost.bytes() * sizes.diskFactor() * SPACE_FACTOR);
        long freeBytes = sizes.freeBytes().getOrDefault(receiver, -1L);
        if (freeBytes < 0 || sizes.bytes().isEmpty()) {
            return new Brake(Kind.NO_SPACE, "the size of the data is unknown, or the spare cannot write to its disk");
        }
        return freeBytes > neededBytes
                ? null
                : new Brake(
                        Kind.NO_SPACE,
                        Objects.requireNonNull(spare).node().name() + " needs " + neededBytes
                                + " bytes below its watermark, but has " + freeBytes
                                + "; check that its volume is mounted, or give it a larger one");
    }

    private Stream<Observed> others() {
        return members.stream().filter(member -> !member.equals(down));
    }

    private static String names(Stream<Observed> observed) {
        return observed.map(each -> each.member().name()).sorted().collect(Collectors.joining(", "));
    }

    private static String unfitness(Set<Condition> conditions) {
        return conditions.stream().filter(UNFIT::contains).map(Condition::text).collect(Collectors.joining(", "));
    }
}
