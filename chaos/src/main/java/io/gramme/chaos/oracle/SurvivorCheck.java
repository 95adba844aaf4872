package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the data after a permanent loss of nodes: every key is served, and an acknowledged write or delete that any
 * surviving node held, even as retired data or as a hint, is in effect. Each key is written once and deleted at most
 * once.
 */
public final class SurvivorCheck {
    private final Cluster cluster;
    private final Map<Key, Boolean> deleted = new LinkedHashMap<>();
    /** For each key whose last change survived, a machine that held it. */
    private final Map<Key, String> holders = new HashMap<>();

    public SurvivorCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Records an acknowledged write. */
    public void onWritten(Key key) {
        deleted.put(key, false);
    }

    /** Records a delete, which may have taken effect even if it failed. */
    public void onDeleted(Key key) {
        deleted.put(key, true);
    }

    /** Records what the surviving members hold, replacing the result for any earlier loss. */
    public void onLoss(List<RunningNode> survivors) {
        holders.clear();
        deleted.forEach((key, isDeleted) -> {
            for (RunningNode node : survivors) {
                List<KeyRecord> copies = ReplicaInspector.allCopies(node, key);
                if (copies.stream().anyMatch(copy -> copy.hasOnlyTombstones() == isDeleted)) {
                    holders.put(key, node.machine());
                }
            }
        });
    }

    /** Returns for each key whether its last change is a delete. */
    public Map<Key, Boolean> changes() {
        return new LinkedHashMap<>(deleted);
    }

    /** Returns the {@link #changes} that have survived the last loss. */
    public Map<Key, Boolean> survivingChanges() {
        Map<Key, Boolean> surviving = changes();
        surviving.keySet().retainAll(holders.keySet());
        return surviving;
    }

    /** Describes the keys whose surviving value has not reached all of their owners. */
    public List<String> unrepairedKeys() {
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        List<String> problems = new ArrayList<>();
        deleted.forEach((key, isDeleted) -> {
            Map<String, ReplicaInspector.Copy> copies = replicas.copiesOf(key);
            if (holders.containsKey(key) && copies.values().stream().anyMatch(copy -> hasValue(copy) == isDeleted)) {
                problems.add(key + (isDeleted ? " was deleted on " : " survived on ") + holders.get(key)
                        + ", but its owners hold " + copies);
            }
        });
        return problems;
    }

    private static boolean hasValue(ReplicaInspector.Copy copy) {
        KeyRecord record = copy.record();
        return record != null && !record.hasOnlyTombstones();
    }

    /** Reads every key through a machine with the default quorum, and describes the wrong results. */
    public List<String> readProblems(int machine) {
        List<String> problems = new ArrayList<>();
        deleted.forEach((key, isDeleted) -> {
            ReadResult result = cluster.await(cluster.read(machine, key));
            boolean mayBeFound = !isDeleted || !holders.containsKey(key);
            boolean mayBeMissing = isDeleted || !holders.containsKey(key);
            if (!(result instanceof ReadResult.Found && mayBeFound)
                    && !(result instanceof ReadResult.NotFound && mayBeMissing)) {
                problems.add(
                        "a read of " + key + " on " + cluster.machine(machine).name() + " returned " + result);
            }
        });
        return problems;
    }
}
