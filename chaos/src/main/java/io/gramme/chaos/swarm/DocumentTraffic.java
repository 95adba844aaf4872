package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.MessageTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentClients;
import io.gramme.chaos.documents.DocumentTap;
import io.gramme.chaos.documents.DocumentWorkload;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.document.PatchReceipts;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The documents of a run, through all its phases. Does nothing if the plan has none. */
final class DocumentTraffic {

    private static final int DOCUMENTS_LEVEL = 4;
    private static final int MAX_PROBES = 10;

    /** Each owner may have a share of each counter, and so may one earlier process. */
    private static final int EXPECTED_SHARES = 4;

    private static final int MAX_SURPLUS_ENTRIES = 32;

    private final Cluster cluster;
    private final SwarmPlan plan;
    private final boolean enabled;
    private final DocumentClients.Observers observers;
    private final DocumentClients clients;
    private final DocumentWorkload workload;
    private final Randomness random;

    DocumentTraffic(Cluster cluster, SwarmPlan plan, ResponderTracker responders, DocumentClients.Observers observers) {
        boolean stableOwners = !plan.losesData() && !plan.usesIntervalSync() && !plan.changesRing();
        this.cluster = cluster;
        this.plan = plan;
        this.enabled = plan.steps().stream().map(Step::action).anyMatch(Action::isDocumentOperation);
        this.observers = observers;
        this.random = cluster.simulation().fork("document traffic");
        this.clients = new DocumentClients(
                cluster, responders, stableOwners && !plan.shape().hasRegions(), plan.appliesRetriesOnce(), observers);
        this.workload = new DocumentWorkload(clients, random.fork("mix"));
    }

    DocumentClients clients() {
        return clients;
    }

    MessageTap tap(MessageTap next) {
        return enabled ? new DocumentTap(cluster, clients, workload, next) : next;
    }

    /** Creates the merge bucket, unless the cluster has yet to be upgraded. It may hold a plain value by then. */
    void begin() {
        if (enabled
                && plan.shape().featureLevel() >= DOCUMENTS_LEVEL
                && cluster.machine(0).isRunning()
                && random.nextInt(2) == 0) {
            workload.putPlainValue(0, random);
        }
        if (enabled && createBucket()) {
            cluster.run(Duration.ofMillis(100));
        }
    }

    private boolean createBucket() {
        for (RunningNode node : cluster.running()) {
            Ring ring = node.ring();
            if (node.isServing() && ring != null && ring.level().number() >= DOCUMENTS_LEVEL) {
                DocumentClients.createMergeBucket(node, DocumentClients.BUCKET);
                return true;
            }
        }
        return false;
    }

    void apply(Step step) {
        if (!clients.canStart()) {
            createBucket();
        } else if (step.action() == Action.DOCUMENT_BURST) {
            workload.sendPatchBurst(step.randomness());
        } else {
            workload.step(step.randomness());
        }
    }

    void stop() {
        clients.stop();
    }

    List<Key> keys() {
        return clients.keys();
    }

    /** @param minDurableCopies the durable copies that a change needs to survive the run's disk losses */
    void checkConverged(ConvergenceCheck convergence, int minDurableCopies) {
        keys().forEach(key -> clients.checkConverged(key, convergence.agreedRecord(key), minDurableCopies));
    }

    /** Checks that a converged cluster, in which all members are running, accepts patches. */
    void checkHealed() {
        List<Key> failed = new ArrayList<>();
        for (int i = 0; i < MAX_PROBES && !keys().isEmpty() && (i == 0 || !failed.isEmpty()); i++) {
            // With tight limits, one probe can take a coordinator's whole budget for relays.
            Supplier<List<Key>> unacknowledged =
                    workload.sendProbePatches(i == 0 ? key -> true : failed::contains, random);
            cluster.runUntil(
                    Duration.ofMillis(Cluster.BUDGET_MILLIS),
                    () -> unacknowledged.get().isEmpty());
            // A probe may name a W above its region's N, so the keys need not all succeed in one round.
            if (i == 0) {
                failed.addAll(unacknowledged.get());
            }
            failed.retainAll(unacknowledged.get());
        }
        if (!failed.isEmpty()) {
            observers.problems().accept("a healed cluster acknowledges no patch of " + failed);
        }
    }

    /** Selects two in five of the runs that can await folds and purges. After a clock step, they may take an hour. */
    boolean shouldCheckShrinking() {
        return !keys().isEmpty()
                && plan.purges()
                && plan.clocksAgree()
                && random.fork("rest").nextInt(5) < 2;
    }

    /** With several regions, folds measure the age of receipts by a time that advances once a minute. */
    Duration receiptLifetime() {
        return Duration.ofMillis(PatchReceipts.RETENTION_MILLIS)
                .plusMinutes(cluster.shape().hasRegions() ? 1 : 0);
    }

    /** Checks that the documents, whose receipts are all old by now, were purged or keep little metadata. */
    void checkShrunk() {
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        for (Key key : keys()) {
            replicas.copiesOf(key).forEach((machine, copy) -> {
                KeyRecord record = copy.record();
                if (record != null
                        && record.liveAt(cluster.running().get(0).wallMillis()).isNotFound()) {
                    observers.problems().accept(machine + " has not purged " + key + ": " + copy);
                } else if (record != null && surplusEntries(record) > MAX_SURPLUS_ENTRIES) {
                    observers
                            .problems()
                            .accept(machine + " has not folded " + key + ", which has " + surplusEntries(record)
                                    + " surplus entries");
                }
            });
        }
    }

    private static int surplusEntries(KeyRecord record) {
        Map<List<String>, Integer> shares = new HashMap<>();
        int surplus = 0;
        for (Sibling sibling : record.siblings()) {
            DocumentEntry entry = sibling.entry();
            boolean isSurplus = entry instanceof DocumentEntry.Share share
                    ? shares.merge(share.path(), 1, Integer::sum) > EXPECTED_SHARES
                    : entry instanceof DocumentEntry.Reset || entry instanceof DocumentEntry.PatchReceipt;
            surplus += isSurplus ? 1 : 0;
        }
        return surplus;
    }
}
