package io.gramme.chaos.strong;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.cluster.StreamClientTransport;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.history.Finding;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongHistory;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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
    private static final long MILLI = 1_000_000;

    /** Two clocks drift apart by at most one part in this many. */
    private static final long DRIFT = 500;

    private static final int MAX_DELAY_MILLIS = 10_000;

    private final Cluster cluster;
    private final SimLoop loop;
    private final Conditions conditions;
    private final Observers observers;
    private final StrongHistory history;
    private final StrongLists lists;
    private final StreamClientTransport streams;
    private final Set<Key> keys = new LinkedHashSet<>();
    private final Set<Key> cut = new HashSet<>();
    private final Map<Key, Integer> cuts = new HashMap<>();

    /** By key and version, the time after which no read may begin and return that version. */
    private final Map<String, Long> deadlines = new HashMap<>();

    private long originNanos;
    private long newestVersion;
    private int busy;
    private String lastFailure = "none";
    private int calls;

    /**
     * The faults of a run that limit the guarantees.
     *
     * @param longestDelay the maximum delay of a message
     * @param firstClockStepNanos when the first wall clock steps, counted from {@link #begin}; {@link Long#MAX_VALUE}
     *     if none does
     * @param streams whether half of the calls use client streams
     */
    public record Conditions(Duration longestDelay, long firstClockStepNanos, boolean streams) {
        boolean clocksAgree() {
            return firstClockStepNanos == Long.MAX_VALUE;
        }
    }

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
        this.lists = new StrongLists(cluster, observers);
        this.streams = new StreamClientTransport(
                cluster, () -> count(CoverageEvent.STREAM_ANSWERED), () -> count(CoverageEvent.STREAM_CALL_LOST));
    }

    /** Marks the start of the plan's steps. */
    public void begin() {
        originNanos = loop.nowNanos();
    }

    /** The keys that calls have used so far. */
    public List<Key> keys() {
        return List.copyOf(keys);
    }

    /** Whether every call has ended and no attempt is still on its way to a node. */
    boolean isIdle() {
        return busy == 0;
    }

    StrongLists lists() {
        return lists;
    }

    String lastFailure() {
        return lastFailure;
    }

    void count(CoverageEvent event) {
        observers.coverage.count(event);
    }

    void problem(String text) {
        observers.problems.accept(text);
    }

    /** Runs a client's next action after a pause, during which the clients are not idle. */
    void later(long millis, Runnable task) {
        busy++;
        loop.schedule(millis * MILLI, "client", () -> {
            busy--;
            task.run();
        });
    }

    RetriedCall.Style style(Randomness random) {
        return RetriedCall.Style.draw(random, (int) Math.min(MAX_DELAY_MILLIS, conditions.longestDelay.toMillis()));
    }

    /** Stops recording a key, because its acknowledged changes may be lost. Its calls in flight stay unknown. */
    void cut(Key key) {
        lists.forget(key);
        if (cut.add(key)) {
            cuts.merge(key, 1, Integer::sum);
        }
    }

    /** A key may keep its highest fencing token across a cut, but its new history starts without one. */
    boolean knowsFenceOf(Key key) {
        return !cuts.containsKey(key);
    }

    boolean isCut(Key key) {
        return cut.contains(key);
    }

    /** Begins a new history of a key that was cut. The key must be absent, and no call may be in flight. */
    void resume(Key key) {
        cut.remove(key);
    }

    /** @param then receives a read, a change or a final refusal, or {@code null} if the call failed */
    void call(
            Key key,
            Request request,
            RetriedCall.Style style,
            Randomness random,
            Consumer<@Nullable StrongResult> then) {
        keys.add(key);
        long start = loop.nowNanos();
        StrongCall call = request.call().expiringFrom(earliestExpiry(request, start));
        StrongHistory.Entry entry = isCut(key) ? null : history.invoke(name(key), "c" + ++calls, call, start);
        busy++;
        if (style.delayMillis() > 0) {
            later(style.delayMillis(), () -> {});
        }
        Consumer<RetriedCall.Ending> listed = isCut(key) ? ending -> {} : lists.onCall(key, request);
        Network network = new Network(key, conditions.streams && random.nextInt(2) == 0);
        new RetriedCall(network, key, request.command(), style, random).start(since(random), ending -> {
            busy--;
            StrongResult result = ending.result();
            listed.accept(ending);
            lastFailure = result == null ? ending.error() : lastFailure;
            if (entry != null && !isCut(key)) {
                record(entry, request, ending);
                checkExpiry(key, request, start, result);
            }
            if (result instanceof StrongResult.Applied applied) {
                newestVersion = Math.max(newestVersion, applied.version());
                count(isMoving(key) ? CoverageEvent.STRONG_CHANGED_IN_A_MOVE : CoverageEvent.STRONG_CHANGED);
            }
            then.accept(result);
        });
    }

    /** Usually a recent version, but any number must be safe. */
    private long since(Randomness random) {
        return switch (random.nextInt(40)) {
            case 0 -> 0;
            case 1 -> newestVersion + (1L << random.nextInt(56));
            default -> newestVersion;
        };
    }

    private void record(StrongHistory.Entry entry, Request request, RetriedCall.Ending ending) {
        StrongResult result = ending.result();
        if (result != null) {
            entry.completed(request.reply(result), loop.nowNanos());
        } else if (ending.mayApply()) {
            count(CoverageEvent.STRONG_UNKNOWN);
            entry.unknown(ending.error(), loop.nowNanos());
        } else {
            entry.failed(ending.error(), loop.nowNanos());
        }
    }

    private long earliestExpiry(Request request, long start) {
        if (request.lifetimeMillis() == 0) {
            return StrongCall.NEVER;
        }
        long end = start + request.lifetimeMillis() * MILLI;
        long agreed = end - skewNanos(end);
        return conditions.clocksAgree() || request.isLease()
                ? agreed
                : Math.min(agreed, originNanos + conditions.firstClockStepNanos);
    }

    /** The largest difference that drift and rounding can cause between two clocks by this time. */
    private static long skewNanos(long nanos) {
        return nanos / DRIFT + 2 * MILLI;
    }

    /** The model lets a value outlive its TTL, so this checks that it does not. */
    private void checkExpiry(Key key, Request request, long start, @Nullable StrongResult result) {
        // An add may keep an earlier request's expiry. Restarts and moves prolong leases, which the audit awaits.
        boolean setsExpiry = request.lifetimeMillis() > 0 && request.command().kind() == StrongCommand.Kind.PUT;
        if (result instanceof StrongResult.Applied applied && setsExpiry && conditions.clocksAgree()) {
            long end = loop.nowNanos() + request.lifetimeMillis() * MILLI;
            deadlines.put(name(key) + applied.version(), end + skewNanos(end));
        }
        Sibling value = result instanceof StrongResult.Read read ? read.value() : null;
        if (value != null && start > deadlines.getOrDefault(name(key) + value.hlc(), Long.MAX_VALUE)) {
            problem("a read of " + key + " at " + start + " ns returned the expired version " + value.hlc());
        }
    }

    private boolean isMoving(Key key) {
        return cluster.running().stream().map(RunningNode::ring).anyMatch(ring -> isMoving(ring, key));
    }

    private static boolean isMoving(@Nullable Ring ring, Key key) {
        return ring != null && !ring.target(ring.partition(key)).isEmpty();
    }

    /** The key's name in the history. After a cut, it is a new object. */
    private String name(Key key) {
        String name =
                new String(key.bucket(), StandardCharsets.UTF_8) + "/" + new String(key.name(), StandardCharsets.UTF_8);
        return cuts.containsKey(key) ? name + "#" + cuts.get(key) : name;
    }

    /** Reports a problem unless the history is shown to be linearizable. An abandoned search is a problem too. */
    public void checkHistory() {
        Finding finding = history.check();
        if (!(finding instanceof Finding.Linearizable)) {
            problem("strong keys: " + finding);
        }
    }

    private final class Network implements RetriedCall.Port {
        private final Key key;
        private final boolean overStreams;

        Network(Key key, boolean overStreams) {
            this.key = key;
            this.overStreams = overStreams;
        }

        @Override
        public RequestId named(RequestId drawn) {
            return overStreams ? streams.named(drawn) : drawn;
        }

        /** Most clients know which machines are running. */
        @Override
        public boolean send(StrongRequest request, Randomness random, Consumer<StrongResult> onResult) {
            boolean informed = random.nextInt(8) > 0;
            int[] machines = IntStream.range(0, cluster.machines().size())
                    .filter(machine -> !informed || cluster.machine(machine).isRunning())
                    .toArray();
            int machine = machines.length == 0 ? 0 : machines[random.nextInt(machines.length)];
            if (!cluster.machine(machine).isRunning()) {
                return false;
            }
            observers.onSent.accept(
                    overStreams
                            ? streams.strong(machine, request, onResult)
                            : cluster.node(machine).strong(request, onResult),
                    machine);
            return true;
        }

        @Override
        public void after(long millis, Runnable task) {
            loop.schedule(millis * MILLI, "client", task);
        }

        @Override
        public void count(CoverageEvent event) {
            StrongClients.this.count(event);
        }

        /** A history that is cut may lose receipts, so that a delayed attempt is applied again. */
        @Override
        public void problem(String text) {
            if (!isCut(key)) {
                StrongClients.this.problem(text);
            }
        }
    }
}
