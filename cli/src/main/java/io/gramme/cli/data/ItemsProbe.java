package io.gramme.cli.data;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.CollectionSupport;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.RetryPolicy;
import java.util.Set;

/** Finds out whether a cluster can store items, by reading a range. */
final class ItemsProbe {
    private static final Set<String> QUORUM_PROBLEMS =
            Set.of("quorum-failed", "quorum-timeout", "not-enough-replicas", "primaries-unavailable");

    private ItemsProbe() {}

    /**
     * Whether the cluster supports items. False only if a node reports that it does not. Rate limits and
     * transient failures reveal nothing about that, so the request is repeated.
     */
    static boolean supportsItems(CliContext cli, String bucket) {
        // Any collection will do, whether or not it exists.
        CliRequest probe = CliRequest.get("/v1/items/" + KeyName.percentEncode(bucket) + "/-?limit=1&values=false");
        CliResponse response =
                new RetryPolicy().onlyAfter(ItemsProbe::needsRetry).send((number, headers) -> cli.send(probe));
        return !CollectionSupport.isUnsupported(response);
    }

    /** A missed quorum is conclusive, because the node has tried to read the range. */
    private static boolean needsRetry(CliResponse response) {
        return response.isRetryable() && !QUORUM_PROBLEMS.contains(response.problemType());
    }
}
