package io.gramme.cli.verify;

/**
 * The extent of a run.
 *
 * @param runId part of every key's name, so that a late write of an earlier run cannot disturb this one
 * @param keysPerKind the number of keys of each kind that are in use at a time
 * @param ownerCount the size of a replica set
 * @param strongEnabled whether the cluster has strong keys and locks
 */
record VerifyPlan(String bucket, String runId, int keysPerKind, int ownerCount, boolean strongEnabled) {
    String key(String kind, long number) {
        return kind + "-" + number + "-" + runId;
    }
}
