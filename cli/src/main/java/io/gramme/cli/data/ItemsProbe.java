package io.gramme.cli.data;

import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import java.util.Set;

/** Finds out whether a cluster can store items, by reading a range. */
final class ItemsProbe {
    private static final Set<String> QUORUM_MISSED =
            Set.of("quorum-failed", "quorum-timeout", "not-enough-replicas", "primaries-unavailable");

    private ItemsProbe() {}

    /**
     * Whether a bucket may have items. False only if a node reports that the cluster cannot store any. Rate limits and
     * transient failures reveal nothing about that, so the request is repeated.
     */
    static boolean mayHaveItems(CliContext tool, String bucket) {
        // Any collection will do, whether or not it exists.
        CliRequest probe = CliRequest.get("/v1/items/" + KeyName.escaped(bucket) + "/-?limit=1&values=false");
        for (int attempt = 1; ; attempt++) {
            boolean last = attempt == StepSender.MAX_ATTEMPTS;
            CliResponse response = null;
            try {
                response = tool.http().send(tool.bases(), probe);
                if (last || isConclusive(response)) {
                    return !CollectionSupport.isLacking(response);
                }
            } catch (CommandFailure failure) {
                if (last || !StepSender.isTransient(failure)) {
                    throw failure;
                }
            }
            Await.pause(StepSender.pause(attempt, response));
        }
    }

    /** A missed quorum is conclusive, because the node has tried to read the range. */
    private static boolean isConclusive(CliResponse response) {
        return QUORUM_MISSED.contains(response.problem())
                || (response.status() != StepSender.RATE_LIMITED && response.status() < 500);
    }
}
