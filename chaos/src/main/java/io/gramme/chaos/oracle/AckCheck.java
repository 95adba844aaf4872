package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks, when a write is acknowledged, that the reported replicas really hold it. */
public final class AckCheck {
    private final Oracle oracle;
    private final Cluster cluster;
    private final boolean durable;

    /** @param durable whether writes must be durable before they are acknowledged */
    public AckCheck(Oracle oracle, Cluster cluster, boolean durable) {
        this.oracle = oracle;
        this.cluster = cluster;
        this.durable = durable;
    }

    /** The start count of each machine when the write was sent. */
    public record StartCounts(List<Integer> starts) {}

    public StartCounts startCounts() {
        List<Integer> starts = new ArrayList<>(cluster.machines().size());
        for (SimNode<RunningNode> machine : cluster.machines()) {
            starts.add(machine.startCount());
        }
        return new StartCounts(starts);
    }

    /**
     * @param replicas the size of the smaller of the current and the target replica set, to which a quorum is lowered
     */
    public void check(
            LogicalWrite write,
            WriteResult.Written written,
            ResponderTracker.RequestedQuorum requested,
            int replicas,
            StartCounts before) {
        AchievedQuorum achieved = written.achievedQuorum();
        int w = Math.min(Objects.requireNonNullElse(requested.count(), 1), replicas);
        int pw = Math.min(Objects.requireNonNullElse(requested.owners(), 0), replicas);
        boolean tooFew = achieved.replies() < w || (durable && achieved.durable() < w) || achieved.owners() < pw;
        // Each reply comes from either an owner or a fallback with a hint, never from both.
        boolean impossible = achieved.replies() > cluster.machines().size()
                || achieved.owners() + achieved.hinted() > achieved.replies()
                || achieved.durable() > achieved.replies();
        if (tooFew || impossible) {
            oracle.reportProblem(write + " with w=" + w + " pw=" + pw + " was acknowledged with " + achieved);
        }
        checkOwners(write.key(), written, before, write);
    }

    /** Checks the reported owner count. A node that has restarted or changed ring may have held it, so it counts. */
    private void checkOwners(Key key, WriteResult.Written written, StartCounts before, LogicalWrite write) {
        int holders = 0;
        for (int i = 0; i < cluster.machines().size(); i++) {
            SimNode<RunningNode> machine = cluster.machine(i);
            if (!machine.isRunning()
                    || i >= before.starts().size()
                    || machine.startCount() != before.starts().get(i)
                    || !isAtEpoch(machine.process(), written.achievedQuorum().epoch())) {
                holders++;
            } else if (coversDot(machine.process(), key, written.dot())) {
                holders++;
            }
        }
        if (holders < written.achievedQuorum().owners()) {
            oracle.reportProblem(write + " of " + key + " was acknowledged by " + written.achievedQuorum() + ", "
                    + holders + " owners hold " + written.dot());
        }
    }

    private static boolean isAtEpoch(RunningNode node, Epoch epoch) {
        Ring ring = node.ring();
        return ring != null && ring.epoch().equals(epoch);
    }

    private static boolean coversDot(RunningNode node, Key key, Dot dot) {
        RecordStore records = recordsOf(node, key);
        RecordStore.Lookup lookup = records == null ? RecordStore.Missing.MISSING : records.lookup(KeySpace.LIVE, key);
        // A closing store or a corrupt record is inconclusive.
        return lookup instanceof RecordStore.ReadFailed
                || (lookup instanceof RecordStore.Present present
                        && present.stored().record().context().covers(dot));
    }

    /** Returns the record store of the key's shard on a node, or {@code null} if there is none yet. */
    public static @Nullable RecordStore recordsOf(RunningNode node, Key key) {
        Ring ring = node.ring();
        int shards = node.loops().size();
        return ring == null
                ? null
                : node.records(new io.gramme.node.cluster.transport.Shards(shards).of(ring.partition(key)));
    }
}
