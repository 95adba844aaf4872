package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.api.health.LinkSurvey;
import io.gramme.node.app.NodeHealth;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.Crash;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An operator who asks before stopping a member. In a healthy cluster, the answer is yes within a minute. Under faults,
 * every request that succeeded before a permitted stop must still succeed after it.
 */
final class SafeStopCheck {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** A node checks its free space once a second. */
    private static final Duration DISK_CHECK_TIME = Duration.ofSeconds(2);

    private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(4);
    private static final int MAX_ROUNDS = 4;

    private enum Fault {
        FULL_DISK,
        TWO_DISKS_LEFT,
        CUT_LINK,
        ONE_WAY_CUT,
        KILL,
        MOVE
    }

    private final RunContext run;
    private final Cluster cluster;
    private final LivenessCheck liveness;
    private final Randomness random;
    /** The members that no fault concerns. Their stop is the most likely to do harm. */
    private final List<Integer> bystanders = new ArrayList<>();

    SafeStopCheck(RunContext run, LivenessCheck liveness, Randomness random) {
        this.run = run;
        this.cluster = run.cluster;
        this.liveness = liveness;
        this.random = random;
    }

    void run() {
        run.enterPhase("asking whether a member of the healthy cluster may stop");
        requirePermission(anyMember(), anyMember());
        List<String> faults = new ArrayList<>();
        bystanders.addAll(LivenessCheck.servingMembers(cluster));
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            faults.add(inject(Fault.values()[random.nextInt(Fault.values().length)]));
        }
        cluster.run(DISK_CHECK_TIME.multipliedBy(random.nextInt(2) == 0 ? 1 : 1 + random.nextInt(10)));
        for (int round = 0; round < MAX_ROUNDS && run.oracle.hasNoProblems(); round++) {
            bystanders.retainAll(LivenessCheck.servingMembers(cluster));
            int victim = round < MAX_ROUNDS / 2 && !bystanders.isEmpty()
                    ? bystanders.remove(/* index */ random.nextInt(bystanders.size()))
                    : anyMember();
            run.enterPhase("stopping " + name(victim) + " with " + faults);
            if (ask(round % 2 == 0 ? victim : anyMember(), victim) == null) {
                stop(victim);
                return;
            }
        }
    }

    private int anyMember() {
        List<Integer> members = LivenessCheck.servingMembers(cluster);
        return members.get(random.nextInt(members.size()));
    }

    private String name(int machine) {
        return cluster.machine(machine).name();
    }

    private void requirePermission(int asked, int victim) {
        long deadlineNanos = run.loop.nowNanos() + TIMEOUT.toNanos();
        Ring ring = Objects.requireNonNull(cluster.node(victim).ring());
        // A cancelled change of N can leave partitions with fewer owners than N.
        boolean survives = IntStream.range(0, ring.shape().partitions().count())
                .allMatch(partition -> ring.current(partition).size() >= 3);
        String refusal = ask(asked, victim);
        if (survives && refusal != null) {
            // An earlier phase may have left clocks ahead. That is a fault, which the operator corrects first.
            cluster.machines().forEach(machine -> machine.clock().correctWall());
        }
        while (survives && refusal != null && run.loop.nowNanos() < deadlineNanos) {
            cluster.run(Duration.ofSeconds(1));
            refusal = ask(asked, victim);
        }
        if (survives && refusal != null) {
            run.oracle.reportProblem("without any fault, " + name(asked) + " still answers: " + refusal);
        }
    }

    private String inject(Fault fault) {
        List<Integer> members = new ArrayList<>(LivenessCheck.servingMembers(cluster));
        int machine = members.remove(/* index */ random.nextInt(members.size()));
        int other = members.isEmpty() ? machine : members.remove(/* index */ random.nextInt(members.size()));
        bystanders.removeAll(fault == Fault.TWO_DISKS_LEFT ? members : List.of(machine, other));
        switch (fault) {
            case FULL_DISK -> HealthCheck.fillDisk(cluster.machine(machine));
            case TWO_DISKS_LEFT -> members.forEach(member -> HealthCheck.fillDisk(cluster.machine(member)));
            case MOVE -> run.operators.changeRing(random);
            case KILL -> {
                if (machine != other) {
                    cluster.machine(machine).kill(Crash.syncedOnly());
                }
            }
            case CUT_LINK, ONE_WAY_CUT -> {
                if (machine != other) {
                    run.simulation.network().blockOneWay(List.of(name(machine)), List.of(name(other)));
                }
                if (machine != other && fault == Fault.CUT_LINK) {
                    run.simulation.network().blockOneWay(List.of(name(other)), List.of(name(machine)));
                }
            }
        }
        return fault + " " + name(machine) + " " + name(other);
    }

    /** Returns the refusal, or {@code null} for a yes. The nodes have no admin routes here, so this carries the reports. */
    private @Nullable String ask(int asked, int victim) {
        Ring ring = Objects.requireNonNull(cluster.node(asked).ring());
        Member subject = ring.members().byId(cluster.node(victim).id()).orElse(null);
        if (subject == null) {
            return "no such member";
        }
        Map<Integer, LinkSurvey.Report> reports = new TreeMap<>();
        List<Member> members = LinkSurvey.regionOf(ring, subject);
        for (RunningNode node : cluster.running()) {
            members.stream()
                    .filter(member -> member.id().equals(node.id()) && node.ring() != null)
                    .forEach(member -> node.node()
                            .control()
                            .execute(() -> NodeHealth.linkSurvey(node.node())
                                    .report(
                                            Objects.requireNonNull(node.ring()),
                                            report -> reports.put(member.index(), report))));
        }
        cluster.runUntil(REPORT_TIMEOUT, () -> reports.size() == members.size());
        LinkSurvey.Report own =
                reports.get(NodeHealth.view(cluster.node(asked).node()).selfIndex());
        if (own != null) {
            reports.keySet().removeAll(own.unreachable());
        }
        return NodeHealth.linkSurvey(cluster.node(asked).node()).refusal(ring, subject, reports);
    }

    private void stop(int victim) {
        Ring ring = Objects.requireNonNull(cluster.newestRing());
        Map<Integer, Set<String>> failedBefore = new TreeMap<>();
        for (int machine : LivenessCheck.servingMembers(cluster)) {
            RunningNode node = cluster.node(machine);
            if (machine != victim
                    && node.effectiveRegion().equals(cluster.node(victim).effectiveRegion())) {
                failedBefore.put(machine, liveness.failures(machine).keySet());
            }
        }
        // The probes take time, in which a move can outdate the answer.
        if (!ring.equals(cluster.newestRing())
                && (!cluster.machine(victim).isRunning() || ask(victim, victim) != null)) {
            return;
        }
        cluster.machine(victim).kill(Crash.syncedOnly());
        cluster.run(Duration.ofSeconds(random.nextInt(2) == 0 ? 0 : 20));
        failedBefore.forEach(this::requireNoNewFailure);
        run.coverage.count(CoverageEvent.SINGLE_FAILURE_CHECKED);
    }

    private void requireNoNewFailure(int machine, Set<String> failedBefore) {
        Map<String, String> failures = liveness.failures(machine);
        failures.keySet().removeAll(failedBefore);
        for (int round = 1; round < MAX_ROUNDS && !failures.isEmpty(); round++) {
            cluster.run(Duration.ofSeconds(5));
            failures.keySet().retainAll(liveness.failures(machine).keySet());
        }
        if (LivenessCheck.isServingMember(cluster, machine)) {
            failures.entrySet().stream()
                    .limit(1)
                    .forEach(failure -> run.oracle.reportProblem("after the permission for " + run.phase() + ", "
                            + failure.getKey() + " fails: " + failure.getValue()));
        }
    }
}
