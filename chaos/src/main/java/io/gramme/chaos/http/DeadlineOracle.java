package io.gramme.chaos.http;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Checks that a change gets its version within its timeout or never, and that an acknowledged change gets no further
 * version once its client's next change is acknowledged. It observes the records that the nodes store, in true time.
 *
 * <p>A fallback's version is first stored by an owner long after its creation. A version therefore counts as late only
 * if its timestamp is late too, on the fastest clock. With clock steps, timestamps prove nothing, and the oracle checks
 * only the versions that the node which received the request has created.
 */
final class DeadlineOracle {
    /** A node does not notice a shorter pause. */
    private static final long TOLERANCE_MILLIS = 200;

    private static final long PAUSE_MILLIS = 1_100;
    private static final long PEER_WAIT_MILLIS = 15_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Cluster cluster;
    private final SimLoop loop;
    private final boolean clocksAgree;
    private final Consumer<String> problems;
    private final CoverageCollector coverage;
    private final Map<Key, List<Sent>> sentByKey = new LinkedHashMap<>();
    private final List<Sent> expiredDefinitions = new ArrayList<>();
    private final Set<RecordStore> tappedStores = new HashSet<>();
    private final Set<List<Object>> seenVersions = new HashSet<>();

    /** The last moment for a new version, in true time and on the fastest clock. */
    private record Limit(long nanos, long wallMillis, String reason) {}

    /** A request that has reached its first node. */
    static final class Sent {
        final HttpChange change;
        private final RunningNode node;
        private final int featureLevel;
        private Limit limit;
        boolean isAbandoned;

        private Sent(HttpChange change, RunningNode node, Limit limit) {
            Ring ring = node.ring();
            this.change = change;
            this.node = node;
            this.featureLevel = ring == null ? 0 : ring.level().number();
            this.limit = limit;
        }

        @Override
        public String toString() {
            return change + ", sent to " + node.machine() + ",";
        }
    }

    DeadlineOracle(Cluster cluster, boolean clocksAgree, Consumer<String> problems, CoverageCollector coverage) {
        this.cluster = cluster;
        this.loop = cluster.simulation().loop();
        this.clocksAgree = clocksAgree;
        this.problems = problems;
        this.coverage = coverage;
    }

    List<Key> keys() {
        return List.copyOf(sentByKey.keySet());
    }

    Sent onSent(HttpChange change, RunningNode node, int timeoutMillis) {
        cluster.running().forEach(this::tap);
        Sent sent = new Sent(change, node, limitAfter(timeoutMillis, "its timeout of " + timeoutMillis + " ms"));
        if (change.effect() instanceof HttpChange.Writes writes) {
            writes.keys().forEach(key -> register(key, sent));
        } else if (change.effect() instanceof HttpChange.Deletes deletes) {
            deletes.keys().forEach(key -> register(key, sent));
        } else {
            inspectAtLimit(sent);
            if (change.waitsForPeers()) {
                extendUnlessPaused(sent);
            }
        }
        return sent;
    }

    /** A change may wait longer for other nodes, unless its own node pauses for the last second of the timeout. */
    private void extendUnlessPaused(Sent sent) {
        Limit extended = limitAfter(PEER_WAIT_MILLIS, "the wait for peers");
        long delayNanos = sent.limit.nanos - loop.nowNanos() - PAUSE_MILLIS * NANOS_PER_MILLI;
        loop.schedule(
                delayNanos,
                "oracle",
                () -> sent.node.loops().get(0).execute(() -> {
                    if (loop.nowNanos() < sent.limit.nanos) {
                        sent.limit = extended;
                    }
                }));
    }

    private void inspectAtLimit(Sent sent) {
        if (loop.nowNanos() < sent.limit.nanos) {
            loop.schedule(sent.limit.nanos - loop.nowNanos(), "oracle", () -> inspectAtLimit(sent));
        } else if (cluster.running().contains(sent.node) && !isDefined(sent, sent.node)) {
            expiredDefinitions.add(sent);
            coverage.count(CoverageEvent.HTTP_DEFINITION_EXPIRED);
        }
    }

    /** Call when the client of an acknowledged change receives the acknowledgement of a later one. */
    void onSuperseded(Sent sent) {
        Limit limit = limitAfter(0, "the acknowledgement of its client's next change");
        if (limit.nanos < sent.limit.nanos) {
            sent.limit = limit;
        }
    }

    private void register(Key key, Sent sent) {
        sentByKey.computeIfAbsent(key, _ -> new ArrayList<>()).add(sent);
    }

    private Limit limitAfter(long millis, String reason) {
        long fastestMillis = cluster.machines().stream()
                .mapToLong(machine -> machine.clock().wallMillis())
                .max()
                .orElseThrow();
        long allowedMillis = millis + TOLERANCE_MILLIS;
        return new Limit(loop.nowNanos() + allowedMillis * NANOS_PER_MILLI, fastestMillis + allowedMillis, reason);
    }

    private void tap(RunningNode node) {
        for (int shard = 0; shard < node.loops().size(); shard++) {
            RecordStore store = node.records(shard);
            if (store != null && tappedStores.add(store)) {
                store.beforeStore((key, entry) -> onStore(node, key, entry));
            }
        }
    }

    private void onStore(RunningNode node, Key key, Entry entry) {
        if (sentByKey.containsKey(key) && RecordStore.decode(entry) instanceof RecordStore.Present present) {
            ActorMarker marker = present.stored().marker();
            for (Sibling version : present.stored().record().siblings()) {
                // A new proposer accepts the value of a strong key again.
                if (seenVersions.add(List.of(key, key.isStrong() ? valueOf(version) : version.dot()))) {
                    boolean isCreator =
                            marker != null && marker.actor() == version.dot().actor();
                    // Tombstones do not identify their request, so the one with the latest limit counts.
                    sentByKey.getOrDefault(key, List.of()).stream()
                            .filter(sent -> mayHaveCreated(sent, version))
                            .max(Comparator.comparingLong(sent -> sent.limit.nanos))
                            .ifPresent(sent -> check(sent, key, version, node, isCreator));
                }
            }
        }
    }

    private static boolean mayHaveCreated(Sent sent, Sibling version) {
        return sent.change.effect() instanceof HttpChange.Writes writes
                ? writes.value().equals(valueOf(version))
                : version.content().tombstone();
    }

    private static String valueOf(Sibling version) {
        return version.entry() instanceof DocumentEntry.Register field
                ? field.json()
                : Scripts.text(version.content().value().toByteArray());
    }

    private void check(Sent sent, Key key, Sibling version, RunningNode node, boolean isCreator) {
        boolean isLocal = isCreator && node == sent.node;
        int neededLevel = key.isStrong() ? FeatureLevel.DEADLINES : FeatureLevel.START_TIMES;
        if (!isLocal && (!clocksAgree || sent.featureLevel < neededLevel)) {
            return;
        }
        coverage.count(isLocal ? CoverageEvent.HTTP_VERSION_TIMED : CoverageEvent.HTTP_FORWARDED_VERSION_TIMED);
        long lateNanos = loop.nowNanos() - sent.limit.nanos;
        if (lateNanos > 0 && (isLocal || HybridClock.millis(version.hlc()) > sent.limit.wallMillis)) {
            problems.accept(sent + " created a version of " + key + " that " + node.machine() + " stored "
                    + (lateNanos / NANOS_PER_MILLI + TOLERANCE_MILLIS) + " ms after " + sent.limit.reason);
        }
    }

    /** A definition that its first node did not have at the limit must never appear. */
    void checkDefinitions() {
        for (Sent sent : expiredDefinitions) {
            if (cluster.running().stream().anyMatch(node -> isDefined(sent, node))) {
                problems.accept(sent + " took effect after " + sent.limit.reason);
            }
        }
    }

    private static boolean isDefined(Sent sent, RunningNode node) {
        return sent.change.effect() instanceof HttpChange.Defines defines
                && defines.isDefined().test(node.inspector());
    }
}
