package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.AckCheck;
import io.gramme.chaos.oracle.ConditionCheck;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.oracle.SettingsCheck;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/** Counts the responses for plain keys and items, and passes them to the oracles. */
final class ResponseChecks {
    private final Cluster cluster;
    private final Oracle oracle;
    private final ReadCheck reads;
    private final AckCheck acks;
    private final SettingsCheck settings;
    private final ConditionCheck conditions;
    private final Workload.Counts counts;

    ResponseChecks(Cluster cluster, SwarmPlan plan, Oracle oracle, ReadCheck reads, Workload.Counts counts) {
        this.cluster = cluster;
        this.oracle = oracle;
        this.reads = reads;
        this.counts = counts;
        this.acks = new AckCheck(oracle, cluster, !plan.usesIntervalSync());
        this.settings = new SettingsCheck(
                oracle, reads.responderTracker(), cluster.simulation().network().maxRecordBytes());
        this.conditions = new ConditionCheck(reads);
    }

    /** A sole owner sends no replica writes, so the next write may replace a version that no message has carried. */
    private void observeSoleOwners(Key key) {
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            KeyRecord record =
                    ring != null && ring.ownersOf(key).size() == 1 ? ReplicaInspector.liveRecord(node, key) : null;
            if (record != null) {
                oracle.observe(key, record, node.machine());
            }
        }
    }

    /** Registers an attempt that is about to be sent, and returns the observer of its result. */
    Consumer<WriteResult> onWrite(LogicalWrite write, WriteRequest request, String region) {
        observeSoleOwners(write.key());
        LogicalWrite.Attempt attempt =
                oracle.beginAttempt(write, nowNanos(), request.deadline().timeoutMillis());
        AckCheck.StartCounts startCounts = acks.startCounts();
        long startNanos = nowNanos();
        settings.onSent(write);
        return result -> {
            if (oracle.onForgottenDuplicate(write, attempt, result)) {
                counts.writesAcked++;
                reads.onContextReturned(write.key(), ((WriteResult.Written) result).context());
                return;
            }
            oracle.onResponse(
                    write,
                    attempt,
                    result,
                    achieved -> reads.responderTracker()
                            .of(region, ResponderTracker.RequestedQuorum.of(request), achieved));
            settings.onResult(write, result);
            conditions.check(write, request, result, region);
            if (result instanceof WriteResult.Written written) {
                counts.writesAcked++;
                settings.checkQuorum(
                        region, ResponderTracker.RequestedQuorum.of(request), written.achievedQuorum(), startNanos);
                if (written.view() != null) {
                    reads.onContextReturned(write.key(), written.context());
                }
                acks.check(
                        write,
                        written,
                        ResponderTracker.RequestedQuorum.of(request),
                        reads.responderTracker().smallestReplicaSet(region, write.key(), written.achievedQuorum()),
                        startCounts);
            } else {
                counts.writesFailed++;
            }
        };
    }

    /** Returns the observer of a read that is about to be sent. It also receives the node's wall clock. */
    ObjLongConsumer<ReadResult> onRead(ReadRequest request, String region, Object location) {
        long startNanos = nowNanos();
        CausalContext readAfter = request.readAfter();
        int r = Objects.requireNonNullElse(request.r(), 0);
        return (result, wallMillis) -> {
            AchievedQuorum achieved = ResponderTracker.achievedQuorum(result);
            if (achieved == null) {
                counts.readsFailed++;
                if (readAfter != null && ((RequestFailure) result).reportsLostVersions()) {
                    reads.checkLost(request.key(), readAfter, location);
                }
                return;
            }
            counts.readsSucceeded++;
            Responders responders = reads.responderTracker().of(region, request, result);
            settings.checkQuorum(region, ResponderTracker.RequestedQuorum.of(request), achieved, startNanos);
            reads.check(
                    new ReadCheck.IssuedRead(
                            request.key(), startNanos, readAfter, r, wallMillis, wallMillis, responders),
                    result,
                    location);
        };
    }

    private long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }
}
