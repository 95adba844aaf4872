package io.gramme.node.replication.region;

import java.util.List;

/**
 * The progress of a region that is filling or leaving.
 *
 * @param done the partitions that all required owners have pushed
 * @param waitingFor the names of the nodes that do not report, or still have hints or purge ledgers to transfer
 */
public record RegionProgress(int done, int total, List<String> waitingFor) {
    public RegionProgress {
        waitingFor = List.copyOf(waitingFor);
    }

    boolean isComplete() {
        return done == total && waitingFor.isEmpty();
    }
}
