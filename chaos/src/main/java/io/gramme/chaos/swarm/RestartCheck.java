package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Cuts the power just after a node has recovered from a disk failure. Whatever it reported as durable must survive,
 * although its page cache also held the writes whose fsync had failed.
 */
final class RestartCheck {
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(1);

    private final RunContext run;
    private final Cluster cluster;
    private final Map<Integer, Integer> checkedFaults = new HashMap<>();

    RestartCheck(RunContext run) {
        this.run = run;
        this.cluster = run.cluster;
    }

    /** @param applyFault applies a step that is not part of the plan */
    void afterStart(Step start, Consumer<Step> applyFault) {
        int machine = start.machine();
        int faults = cluster.machine(machine).fatalFaults().size();
        if (faults == checkedFaults.getOrDefault(machine, 0) || run.plan.losesData() || !awaitStore(machine)) {
            return;
        }
        checkedFaults.put(machine, faults);
        Map<Key, KeyRecord> durable = durableRecords(cluster.node(machine));
        applyFault.accept(new Step(start.number(), start.atNanos(), Action.POWER_CUT, machine, start.seed()));
        applyFault.accept(start);
        if (awaitStore(machine)) {
            durable.forEach((key, record) -> checkSurvived(cluster.node(machine), key, record));
        }
    }

    private boolean awaitStore(int machine) {
        return cluster.runUntil(
                        OPEN_TIMEOUT, () -> !cluster.machine(machine).isRunning() || isOpen(cluster.node(machine)))
                && cluster.machine(machine).isRunning();
    }

    private static boolean isOpen(RunningNode node) {
        return node.ring() != null
                && IntStream.range(0, node.loops().size()).allMatch(shard -> {
                    RecordStore records = node.records(shard);
                    return records != null && !records.storage().isClosed();
                });
    }

    private Map<Key, KeyRecord> durableRecords(RunningNode node) {
        Map<Key, KeyRecord> durable = new LinkedHashMap<>();
        for (Key key : run.oracle.keys()) {
            KeyRecord record = ReplicaInspector.liveRecord(node, key);
            Storage storage =
                    Objects.requireNonNull(AckCheck.recordsOf(node, key)).storage();
            if (record != null
                    && storage.checkDurability(KeySpace.LIVE, key, later -> {}) == Storage.Durability.DURABLE) {
                durable.put(key, record);
            }
        }
        return durable;
    }

    private void checkSurvived(RunningNode node, Key key, KeyRecord record) {
        if (ReplicaInspector.owns(node, key)
                && !record.siblings().stream()
                        .allMatch(sibling -> !sibling.content().isLiveAt(Long.MAX_VALUE)
                                || ReplicaInspector.hasSeen(node, key, sibling.dot()))) {
            run.oracle.reportProblem(node.machine() + " reported " + key + " as durable after a disk failure, but lost "
                    + record.context() + " in a power cut");
        }
    }
}
