package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.reach.CoverageDimension;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PurgeMessage;
import io.gramme.node.cluster.transport.RegisterMessage;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.TransferMessage;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults at events. The steps of a protocol take about a millisecond each, so a fault at a random time hardly
 * ever falls between two of them.
 *
 * <p>A step sets a trap, which one of the next few matching events springs. Events are observed in the middle of a
 * node's task, so the fault and its end are queued as ordinary steps, which {@link #runUntil} applies between tasks.
 */
final class EventFaults {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int MAX_SKIPPED_EVENTS = 5;
    private static final int MAX_SKIPPED_TYPES = 20;
    private static final int REQUESTS_PER_EVENT = 12;
    private static final int MAX_SLOW_MILLIS = 4_000;

    /** Long enough for the message to arrive and for its receiver to fsync. */
    private static final int MAX_DELAY_NANOS = 2_000_000;

    /** Moves and purges often outlast a plan's last step. */
    private static final long LAST_WAIT_NANOS = 5_000 * NANOS_PER_MILLI;

    private static final List<Action> FAULTS =
            List.of(Action.POWER_CUT, Action.PROCESS_DEATH, Action.CLEAN_STOP, Action.PAUSE, Action.ISOLATION);

    private final RunContext run;
    private final Cluster cluster;
    private final SimLoop loop;
    private final List<Trap> traps = new ArrayList<>();
    private final Map<Integer, Ring> lastRings = new HashMap<>();

    /** The times of these steps count from the start of the simulation. */
    private final PriorityQueue<Step> due = new PriorityQueue<>();

    private static final class Trap {
        final Step step;
        final Randomness random;
        final Set<Class<?>> skippedTypes = new HashSet<>();
        int eventsToSkip;

        Trap(Step step) {
            this.step = step;
            this.random = step.randomness();
            if (step.action() == Action.FAULT_AT_MESSAGE) {
                eventsToSkip = random.nextInt(MAX_SKIPPED_TYPES);
            } else {
                eventsToSkip = random.nextInt(2) == 0 ? 0 : 1 + random.nextInt(MAX_SKIPPED_EVENTS);
            }
        }
    }

    EventFaults(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
        this.loop = run.loop;
    }

    void setTrap(Step step) {
        traps.add(new Trap(step));
    }

    /** Runs the simulation until a time, and passes on the steps that become due meanwhile. */
    void runUntil(long endNanos, Consumer<Step> apply) {
        while (!traps.isEmpty() || !due.isEmpty()) {
            long dueNanos = due.isEmpty() ? Long.MAX_VALUE : due.element().atNanos();
            if (loop.nextEventNanos() <= Math.min(endNanos, dueNanos)) {
                loop.step();
            } else if (dueNanos <= endNanos) {
                advanceTo(dueNanos);
                apply.accept(due.remove());
            } else {
                break;
            }
        }
        advanceTo(endNanos);
    }

    private void advanceTo(long nanos) {
        if (nanos > loop.nowNanos()) {
            loop.runFor(Duration.ofNanos(nanos - loop.nowNanos()));
        }
    }

    /** Gives the remaining traps a last chance, and ends the faults that they have injected. */
    void finish(Consumer<Step> apply) {
        if (!traps.isEmpty()) {
            runUntil(loop.nowNanos() + LAST_WAIT_NANOS, apply);
            traps.clear();
        }
        while (!due.isEmpty()) {
            runUntil(due.element().atNanos(), apply);
        }
    }

    /** Observes a message at the moment it is sent. */
    void onMessage(Message message) {
        int machine = traps.isEmpty() ? -1 : runningMachine();
        if (machine >= 0) {
            spring(awaiting(message), machine);
            spring(hasSeenSwitch(machine) ? Action.FAULT_AT_SWITCH : null, machine);
            for (Trap trap : List.copyOf(traps)) {
                if (trap.step.action() == Action.FAULT_AT_MESSAGE && trap.skippedTypes.add(message.getClass())) {
                    countEvent(trap, machine);
                }
            }
        }
    }

    void onEvent(CoverageEvent event) {
        Action awaiting = switch (event) {
            case SEGMENT_PACKED, SEGMENT_DELETED, SORTED_RUN_BUILT, SORTED_RUNS_MERGED -> Action.FAULT_AT_PACK;
            case HINT_DELIVERED, SOLE_COPY_DELIVERED -> Action.FAULT_AT_HANDOFF;
            default -> null;
        };
        int machine = awaiting == null || traps.isEmpty() ? -1 : runningMachine();
        if (machine >= 0) {
            spring(awaiting, machine);
        }
    }

    private static @Nullable Action awaiting(Message message) {
        if (message instanceof TransferMessage.SealRequest || message instanceof TransferMessage.SealReply) {
            return Action.FAULT_AT_SEAL;
        } else if (message instanceof RegisterMessage) {
            return Action.FAULT_AT_RING_VOTE;
        } else if (message instanceof StrongMessage.Promise || message instanceof StrongMessage.Accept) {
            return Action.FAULT_AT_STRONG_VOTE;
        } else if (message instanceof PurgeMessage.PurgeApply || message instanceof PurgeMessage.PurgeItemStates) {
            return Action.FAULT_AT_PURGE;
        } else if (message instanceof TransferMessage.Offer || message instanceof TransferMessage.OfferReply) {
            return Action.FAULT_AT_HANDOFF;
        }
        return null;
    }

    /** Whether a machine has fewer moving partitions than when it sent its last message. */
    private boolean hasSeenSwitch(int machine) {
        Ring ring = cluster.node(machine).ring();
        Ring before = ring == null ? null : lastRings.put(machine, ring);
        return ring != null
                && before != null
                && ring.ownership().movingCount() < before.ownership().movingCount();
    }

    /** The machine whose task is running, or -1. Machines that the plan did not foresee get no faults. */
    private int runningMachine() {
        for (int i = 0; i < run.plan.shape().nodes() + run.plan.spares(); i++) {
            if (cluster.machine(i).isRunning()
                    && loop.eventName().startsWith(cluster.machine(i).name() + "/")) {
                return i;
            }
        }
        return -1;
    }

    private void spring(@Nullable Action awaiting, int machine) {
        traps.stream()
                .filter(set -> set.step.action() == awaiting)
                .findFirst()
                .ifPresent(trap -> countEvent(trap, machine));
    }

    private void countEvent(Trap trap, int machine) {
        if (trap.eventsToSkip-- == 0) {
            traps.remove(trap);
            queueFault(trap, machine);
        }
    }

    /**
     * Most faults hit the machine of the event at once. The others hit its peers, or the event's consequences. Every
     * third power failure hits the machine's whole region.
     */
    private void queueFault(Trap trap, int source) {
        Randomness random = trap.random;
        Action fault = FAULTS.get(random.nextInt(FAULTS.size()));
        int target = random.nextInt(3) == 0 ? trap.step.machine() : source;
        long atNanos = loop.nowNanos() + (random.nextInt(2) == 0 ? 0 : random.nextInt(MAX_DELAY_NANOS));
        Action end = switch (fault) {
            case PAUSE -> Action.RESUME;
            case ISOLATION -> Action.HEAL_PARTITIONS;
            default -> Action.START;
        };
        boolean isBlackout = fault == Action.POWER_CUT && random.nextInt(3) == 0;
        for (int machine : isBlackout ? runningBeside(target) : List.of(target)) {
            long endNanos = atNanos + (1 + random.nextInt(random.nextInt(3) == 0 ? 8_000 : 500)) * NANOS_PER_MILLI;
            due.add(new Step(trap.step.number(), atNanos, fault, machine, random.nextLong()));
            due.add(new Step(trap.step.number(), endNanos, end, machine, random.nextLong()));
        }
        if (random.nextInt(2) == 0) {
            queueRequests(trap);
        }
        if (random.nextInt(2) == 0) {
            // The exchange then outlasts a clean stop or a timeout.
            long endNanos = atNanos + (1 + random.nextInt(MAX_SLOW_MILLIS)) * NANOS_PER_MILLI;
            due.add(new Step(trap.step.number(), loop.nowNanos(), Action.SLOW_LINKS, target, random.nextLong()));
            due.add(new Step(trap.step.number(), endNanos, Action.HEALTHY_LINKS, target, random.nextLong()));
        }
        run.simulation.trace().record("trap", trap.step.action().name(), trap.step.number());
        run.coverage.report(CoverageDimension.FAULT_AT_EVENT);
    }

    /** Repeats some of the plan's requests, so that they are in flight during the event and its consequences. */
    private void queueRequests(Trap trap) {
        Randomness random = trap.random;
        List<Step> requests = run.plan.steps().stream()
                .filter(step -> step.action().isPlainKeyOperation())
                .toList();
        int spreadNanos = MAX_DELAY_NANOS << random.nextInt(8);
        for (int i = requests.isEmpty() ? 0 : REQUESTS_PER_EVENT; i > 0; i--) {
            Step model = requests.get(random.nextInt(requests.size()));
            long atNanos = loop.nowNanos() + random.nextInt(spreadNanos);
            due.add(new Step(trap.step.number(), atNanos, model.action(), model.machine(), random.nextLong()));
        }
    }

    private List<Integer> runningBeside(int target) {
        RegionTopology topology = run.plan.shape().topology();
        return IntStream.range(0, run.plan.shape().nodes() + run.plan.spares())
                .filter(machine -> cluster.machine(machine).isRunning()
                        && topology.regionOf(machine).equals(topology.regionOf(target)))
                .boxed()
                .toList();
    }
}
