package io.gramme.chaos.oracle;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.node.store.storage.sim.TermAudit;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Partitions;
import io.gramme.ring.Ring;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.TreeMap;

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

    /**
     * Compares the sizes that quotas count with a scan of the entries.
     *
     * @param indexes all indexes of the node, which must have settled
     */
    public void checkSizes(RunningNode node, Collection<IndexSpec> indexes) {
        Map<byte[], Long> scanned = new TreeMap<>(Arrays::compare);
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            RecordStore records = node.records(new Shards(node.loops().size()).of(group));
            for (IndexSpec index : new LinkedHashSet<>(indexes)) {
                long bytes = records == null || hasBitRot ? -1 : TermAudit.scanSize(records.storage(), group, index);
                if (bytes < 0) {
                    return;
                }
                scanned.merge(index.bucket(), bytes, Long::sum);
            }
        }
        scanned.forEach((bucket, bytes) -> {
            long counted = node.inspector().countedTermBytes(bucket);
            if (counted != bytes) {
                oracle.reportProblem(node.machine() + " counts " + counted + " bytes of index entries for "
                        + new String(bucket, StandardCharsets.UTF_8) + ", but stores " + bytes);
            }
        });
    }
}
