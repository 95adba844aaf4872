package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.storage.sim.TermAudit;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.util.Collection;

/** Compares the entries of a node's ready secondary indexes with its committed records; see {@link TermAudit}. */
public final class TermIndexAudit {
    private final Oracle oracle;
    private final boolean hasBitRot;

    /** @param hasBitRot whether records may become unreadable, which leaves their entries behind */
    public TermIndexAudit(Oracle oracle, boolean hasBitRot) {
        this.oracle = oracle;
        this.hasBitRot = hasBitRot;
    }

    /**
     * Audits all partitions of a node, whether or not it owns them.
     *
     * @param indexes may include those that the node lacks, is building or has dropped
     */
    public void check(RunningNode node, Collection<IndexSpec> indexes, boolean reverse) {
        Ring ring = node.ring();
        if (ring == null) {
            return;
        }
        Partitions partitions = ring.shape().partitions();
        for (int group = 0; group < Math.min(IndexGroups.COUNT, partitions.count()); group++) {
            RecordStore records = node.records(new Shards(node.loops().size()).of(group));
            if (records == null) {
                continue;
            }
            for (IndexSpec index : indexes) {
                new TermAudit(records.storage(), partitions, index, node.wallMillis(), hasBitRot)
                        .check(group, reverse)
                        .forEach(problem -> oracle.reportProblem("on " + node.machine() + ", " + problem));
            }
        }
    }
}
