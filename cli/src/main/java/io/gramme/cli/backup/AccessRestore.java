package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupException;
import io.gramme.cli.api.Await;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.time.Duration;

/**
 * Keeps a whole restore from readmitting revoked access tokens and old holders of locks. Both depend on the newest
 * commit, whatever time is restored.
 */
final class AccessRestore {
    /** A fencing token is a timestamp with its milliseconds above this many bits. */
    private static final int TOKEN_COUNTER_BITS = 16;

    /** How far a node's clock, and thus a fencing token, may be ahead of the cluster's time. */
    static final Duration FENCE_MARGIN = Duration.ofSeconds(10);

    private AccessRestore() {}

    static JsonNode readTokens(Catalog catalog) throws IOException {
        try {
            return catalog.readTokens();
        } catch (BackupException e) {
            throw RestoreJob.refusal(
                    String.valueOf(e.getMessage()), "pass the newest key file, or restore without --tokens");
        }
    }

    /** Returns a fence above every token of the old cluster once the clock permits it, or 0 if the backup has none. */
    static long newFence(Catalog catalog, LiveCluster cluster, boolean noStrong, Console console) throws IOException {
        long saved;
        try {
            saved = catalog.highestToken();
        } catch (BackupException e) {
            if (!noStrong && cluster.hasStrongKeys()) {
                throw RestoreJob.refusal(
                        String.valueOf(e.getMessage()),
                        "pass the newest key file, or leave the strong keys out with --no-strong");
            }
            console.warn("the nodes' clocks cannot be checked against the newest fencing tokens: " + e.getMessage());
            saved = 0;
        }
        if (saved == 0 && !cluster.hasStrongKeys()) {
            return 0;
        }
        // A copy omits the locks that were released before it. Their tokens are older than the last commit.
        long highest = Math.max(saved, catalog.newestMark().at() << TOKEN_COUNTER_BITS);
        long neededMillis = (highest >>> TOKEN_COUNTER_BITS) + FENCE_MARGIN.toMillis() + 1;
        long missingMillis = neededMillis - cluster.timeMillis();
        if (missingMillis > 0 && missingMillis <= 2 * FENCE_MARGIN.toMillis()) {
            Await.pause(Duration.ofMillis(missingMillis + 100));
        }
        long nowMillis = cluster.timeMillis();
        if (nowMillis < neededMillis) {
            throw RestoreJob.refusal(
                    "the cluster's clock shows " + PointInTime.format(nowMillis) + ", but must be past "
                            + PointInTime.format(neededMillis) + ", or new locks would get lower fencing tokens than "
                            + highest + ", the highest that the backup may cover",
                    "correct the nodes' clocks; if that fence came from another system, restore each bucket with --into");
        }
        return saved == 0 ? 0 : nowMillis << TOKEN_COUNTER_BITS;
    }
}
