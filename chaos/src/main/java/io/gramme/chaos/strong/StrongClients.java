package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.history.CheckResult;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongHistory;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Executes calls on strong keys and records them in one history. A call with all its retries is one operation.
 *
 * <p>The history also states when each value or lease may expire at the earliest. A linearizable history therefore has
 * no two valid leases at once, and no value that ended early. That time is the start of the call plus the lifetime. A
 * value, but not a lease, may also expire from the first step of a clock.
 */
public final class StrongClients {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT_DIVISOR = 500;

    private static final int MAX_DELAY_MILLIS = 10_000;

    private final Cluster cluster;
    private final SimLoop loop;
    private final Conditions conditions;
    private final Observers observers;
    private final StrongHistory history;
    private final StrongListCheck listCheck;
    private final StrongChanges changes;
    private final Set<Key> keys = new LinkedHashSet<>();
    private final Set<Key> cutKeys = new HashSet<>();
    private final Map<Key, Integer> cutCounts = new HashMap<>();
    private final List<Acknowledged> acknowledged = new ArrayList<>();

    /** By key and version, the time after which no read may begin and return that version. */
    private final Map<String, Long> expiryDeadlineNanos = new HashMap<>();

    private long originNanos;
    private long newestVersion;
    private int inFlight;
    private String lastFailure = "none";
    private int callCount;
    private boolean flooded;

    /**
     * The faults of a run that limit the guarantees.
     *
     * @param maxDelay the maximum delay of a message
     * @param firstClockStepNanos when the first wall clock steps, counted from {@link #begin}; {@link Long#MAX_VALUE}
     *     if none does
     */
    public record Conditions(Duration maxDelay, long firstClockStepNanos) {
        boolean clocksAgree() {
            return firstClockStepNanos == Long.MAX_VALUE;
        }
    }

    /** A change that a client knows to be applied, and the times of its call. */
    public record Acknowledged(Key key, long version, long startNanos, long endNanos) {}

    /** @param onSent receives each attempt and the number of its machine */
    public record Observers(
            Consumer<String> problems,
            CoverageCollector coverage,
            ObjIntConsumer<Call<?>> onSent,
            HistoryWriter writer) {}

    public StrongClients(Cluster cluster, Conditions conditions, Observers observers) {
        this.cluster = cluster;
        this.loop = cluster.simulation().loop();
        this.conditions = conditions;
        this.observers = observers;
        this.history = new StrongHistory(observers.writer);
        this.changes = new StrongChanges(loop::nowNanos);
        this.listCheck = new StrongListCheck(cluster, observers);
    }

    /** Marks the start of the plan's steps. */
    public void begin() {
        originNanos = loop.nowNanos();
    }

    /** The keys that calls have used so far. */
    public List<Key> keys() {
        return List.copyOf(keys);
    }

    /** The acknowledged changes so far, oldest first. */
    public List<Acknowledged> acknowledged() {
        return Collections.unmodifiableList(acknowledged);
    }

    /** Whether a key's history has never been cut. */
    public boolean isHistoryWhole(Key key) {
        return !cutCounts.containsKey(key);
    }

    /** Whether every call has ended and no attempt is still on its way to a node. */
    boolean isIdle() {
        return inFlight == 0;
    }

    public StrongChanges changes() {
        return changes;
    }

    StrongListCheck listCheck() {
        return listCheck;
    }

    String lastFailure() {
        return lastFailure;
    }

    void count(CoverageEvent event) {
        observers.coverage.count(event);
    }

    void reportProblem(String text) {
        observers.problems.accept(text);
    }

    /** Runs a client's next action after a pause, during which the clients are not idle. */
    void schedule(long millis, Runnable task) {
        inFlight++;
        loop.schedule(millis * NANOS_PER_MILLI, "client", () -> {
            inFlight--;
            task.run();
        });
    }

    RetriedCall.Behavior randomBehavior(Randomness random) {
        return RetriedCall.Behavior.random(random, (int) Math.min(MAX_DELAY_MILLIS, conditions.maxDelay.toMillis()));
    }

    /** Stops recording a key, because its acknowledged changes may be lost. Its calls in flight stay unknown. */
    void cutHistory(Key key) {
        listCheck.forget(key);
        changes.forget(key);
        if (cutKeys.add(key)) {
            cutCounts.merge(key, 1, Integer::sum);
        }
    }

    /** A key may keep its highest fencing token across a cut, but its new history starts without one. */
    boolean isFenceKnown(Key key) {
        return isHistoryWhole(key);
    }

    boolean isHistoryCut(Key key) {
        return cutKeys.contains(key);
    }

    /** Begins a new history of a key that was cut. The key must be absent, and no call may be in flight. */
    void restartHistory(Key key) {
        cutKeys.remove(key);
    }

    /** @param onEnd receives a read, a change or a final refusal, or {@code null} if the call failed */
    void call(
            Key key,
            ModeledRequest request,
            RetriedCall.Behavior behavior,
            Randomness random,
            Consumer<@Nullable StrongResult> onEnd) {
        keys.add(key);
        long startNanos = loop.nowNanos();
        StrongCall call = request.call().expiringFrom(earliestExpiryNanos(request, startNanos));
        StrongHistory.Entry entry =
                isHistoryCut(key) ? null : history.invoke(historyName(key), "c" + ++callCount, call, startNanos);
        inFlight++;
        if (behavior.delayMillis() > 0) {
            schedule(behavior.delayMillis(), () -> {});
        }
        Consumer<RetriedCall.CallResult> listObserver = isHistoryCut(key)
                ? _ -> {}
                : listCheck.onCall(key, request).andThen(changes.onCall(key, request.command()));
        newCall(key, request.command(), behavior, random).start(sinceVersion(random), callResult -> {
            inFlight--;
            StrongResult result = callResult.result();
            listObserver.accept(callResult);
            lastFailure = result == null ? callResult.error() : lastFailure;
            if (entry != null && !isHistoryCut(key)) {
                record(entry, request, callResult);
                checkExpiry(key, request, startNanos, result);
            }
            if (result instanceof StrongResult.Applied applied) {
                newestVersion = Math.max(newestVersion, applied.version());
                acknowledged.add(new Acknowledged(key, applied.version(), startNanos, loop.nowNanos()));
                count(isMoving(key) ? CoverageEvent.STRONG_CHANGED_IN_A_MOVE : CoverageEvent.STRONG_CHANGED);
            }
            onEnd.accept(result);
        });
    }

    private RetriedCall newCall(Key key, StrongCommand command, RetriedCall.Behavior behavior, Randomness random) {
        Network network = new Network(key);
        boolean mayBeResent =
                command.isChange() && behavior.maxAttempts() > 1 && !behavior.equals(RetriedCall.Behavior.RELIABLE);
        if (!mayBeResent || random.fork("proxy").nextInt(4) > 0) {
            return new RetriedCall(network, key, command, behavior, random);
        }
        ResendingProxy proxy = new ResendingProxy(this, network);
        RetriedCall call = new RetriedCall(proxy, key, command, behavior, random);
        proxy.onDiscardedResponse(call::onDiscardedResponse);
        return call;
    }

    /** Whether {@code too-late} allows for unmarked copies, which needs its feature level and clocks without steps. */
    boolean nodesDetectCopies() {
        return conditions.clocksAgree()
                && cluster.running().stream()
                        .map(RunningNode::ring)
                        .allMatch(ring -> ring == null || ring.level().allows(FeatureLevel.UNMARKED_COPIES));
    }

    /** Permits one flood of changes in a run. */
    boolean takeFlood() {
        boolean isFirst = !flooded;
        flooded = true;
        return isFirst;
    }

    /** Usually a recent version, but any number must be safe. */
    private long sinceVersion(Randomness random) {
        return switch (random.nextInt(40)) {
            case 0 -> 0;
            case 1 -> newestVersion + (1L << random.nextInt(56));
            default -> newestVersion;
        };
    }

    private void record(StrongHistory.Entry entry, ModeledRequest request, RetriedCall.CallResult callResult) {
        StrongResult result = callResult.result();
        if (result != null) {
            entry.recordReply(request.reply(result), loop.nowNanos());
        } else if (callResult.mayBeApplied()) {
            count(CoverageEvent.STRONG_UNKNOWN);
            entry.recordUnknown(callResult.error(), loop.nowNanos());
        } else {
            entry.recordFailure(callResult.error(), loop.nowNanos());
        }
    }

    private long earliestExpiryNanos(ModeledRequest request, long startNanos) {
        if (request.lifetimeMillis() == 0) {
            return StrongCall.NEVER;
        }
        long expiryNanos = startNanos + request.lifetimeMillis() * NANOS_PER_MILLI;
        long earliestNanos = expiryNanos - skewNanos(expiryNanos);
        return conditions.clocksAgree() || request.isLease()
                ? earliestNanos
                : Math.min(earliestNanos, originNanos + conditions.firstClockStepNanos);
    }

    /** The largest difference that drift and rounding can cause between two clocks by this time. */
    private static long skewNanos(long nanos) {
        return nanos / DRIFT_DIVISOR + 2 * NANOS_PER_MILLI;
    }

    /** The model lets a value outlive its TTL, so this checks that it does not. */
    private void checkExpiry(Key key, ModeledRequest request, long startNanos, @Nullable StrongResult result) {
        // An add may keep an earlier request's expiry. Restarts and moves prolong leases, which the audit awaits.
        boolean setsExpiry = request.lifetimeMillis() > 0 && request.command().kind() == StrongCommand.Kind.PUT;
        if (result instanceof StrongResult.Applied applied && setsExpiry && conditions.clocksAgree()) {
            long expiryNanos = loop.nowNanos() + request.lifetimeMillis() * NANOS_PER_MILLI;
            expiryDeadlineNanos.put(historyName(key) + applied.version(), expiryNanos + skewNanos(expiryNanos));
        }
        Sibling value = result instanceof StrongResult.Read read ? read.value() : null;
        if (value != null
                && startNanos > expiryDeadlineNanos.getOrDefault(historyName(key) + value.hlc(), Long.MAX_VALUE)) {
            reportProblem("a read of " + key + " at " + startNanos + " ns returned the expired version " + value.hlc());
        }
    }

    private boolean isMoving(Key key) {
        return cluster.running().stream().map(RunningNode::ring).anyMatch(ring -> isMoving(ring, key));
    }

    private static boolean isMoving(@Nullable Ring ring, Key key) {
        return ring != null && !ring.target(ring.partition(key)).isEmpty();
    }

    /** The key's name in the history. After a cut, it is a new object. */
    private String historyName(Key key) {
        String name =
                new String(key.bucket(), StandardCharsets.UTF_8) + "/" + new String(key.name(), StandardCharsets.UTF_8);
        return cutCounts.containsKey(key) ? name + "#" + cutCounts.get(key) : name;
    }

    /** Reports a problem unless the history is shown to be linearizable. An abandoned search is a problem too. */
    public void checkHistory() {
        CheckResult result = history.check();
        if (!(result instanceof CheckResult.Linearizable)) {
            reportProblem("strong keys: " + result);
        }
    }

    private final class Network implements RetriedCall.Port {
        private final Key key;

        Network(Key key) {
            this.key = key;
        }

        /** Most clients choose only among the running machines. */
        @Override
        public boolean send(StrongRequest request, Randomness random, Consumer<StrongResult> onResult) {
            boolean onlyRunning = random.nextInt(8) > 0;
            int[] machines = IntStream.range(0, cluster.machines().size())
                    .filter(machine -> !onlyRunning || cluster.machine(machine).isRunning())
                    .toArray();
            int machine = machines.length == 0 ? 0 : machines[random.nextInt(machines.length)];
            if (!cluster.machine(machine).isRunning()) {
                return false;
            }
            observers.onSent.accept(cluster.node(machine).executeStrong(request, onResult), machine);
            return true;
        }

        @Override
        public void after(long millis, Runnable task) {
            loop.schedule(millis * NANOS_PER_MILLI, "client", task);
        }

        @Override
        public void count(CoverageEvent event) {
            StrongClients.this.count(event);
        }

        /** A history that is cut may lose receipts, so that a delayed attempt is applied again. */
        @Override
        public void onProblem(String text) {
            if (!isHistoryCut(key)) {
                StrongClients.this.reportProblem(text);
            }
        }
    }
}
