package io.gramme.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.ArgumentBytes;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Best-effort tab completion of buckets, keys and sort keys. It uses only the first page that a node returns within
 * 400 ms, so the result may be incomplete, and it is empty if no node responds.
 */
final class NameCompletions {
    private static final Duration TIMEOUT = Duration.ofMillis(400);
    private static final int MAX_NAMES = 50;

    private final Supplier<TargetCluster> target;
    private final Duration timeout;

    /** @param target supplies the cluster's addresses when they are first needed */
    NameCompletions(Supplier<TargetCluster> target) {
        this(target, TIMEOUT);
    }

    /** @param timeout how long to wait for a response */
    NameCompletions(Supplier<TargetCluster> target, Duration timeout) {
        this.target = target;
        this.timeout = timeout;
    }

    /** Completes {@code bucket/key}. Before the slash, completes bucket names. */
    List<String> keys(String prefix) {
        int slash = prefix.indexOf('/');
        if (slash < 0) {
            return buckets().stream().map(bucket -> bucket + "/").toList();
        }
        String bucket = prefix.substring(0, slash);
        String listPath = "/v1/kv/" + KeyName.percentEncode(bucket) + firstPage(prefix.substring(slash + 1));
        List<String> names = new ArrayList<>();
        // Plain keys get a list of their own: one collection can fill a page, and older nodes reject items=true.
        for (String path : List.of(listPath, listPath + "&items=true")) {
            fetchJson(path)
                    .path("keys")
                    .forEach(key -> names.add(bucket + "/" + key.path("key").asText()));
        }
        return filterTypeable(names);
    }

    /** Completes a sort key of a collection. */
    List<String> sortKeys(KeyName collection, String prefix) {
        List<String> names = new ArrayList<>();
        fetchJson("/v1/items/" + collection.path() + firstPage(prefix).add("values", false))
                .path("items")
                .forEach(item -> names.add(item.path("sort").asText()));
        return filterTypeable(names);
    }

    private QueryStringBuilder firstPage(String prefix) {
        return new QueryStringBuilder()
                .add("prefix", prefix)
                .add("limit", MAX_NAMES)
                .add("timeout", timeout.toMillis() + "ms");
    }

    /** The buckets that have settings. Other buckets cannot be enumerated. */
    List<String> buckets() {
        List<String> names = new ArrayList<>();
        fetchJson("/v1/buckets")
                .path("buckets")
                .forEach(bucket -> names.add(bucket.path("bucket").asText()));
        return filterTypeable(names);
    }

    /** The names of a bucket's indexes. */
    List<String> indexes(String bucket) {
        JsonNode indexes =
                fetchJson("/v1/indexes/" + KeyName.percentEncode(bucket)).path("indexes");
        return filterTypeable(Json.list(indexes, index -> index.path("name").asText()));
    }

    private JsonNode fetchJson(String path) {
        try {
            TargetCluster cluster = target.get();
            CliResponse response =
                    new NodeHttp(timeout, cluster.credentials()).send(cluster.baseUris(), CliRequest.get(path));
            return response.isSuccess() ? response.json() : Json.object();
        } catch (CommandFailure e) {
            return Json.object();
        }
    }

    /** Keeps the names that can be typed without quotes and are not Base64-encoded. */
    private static List<String> filterTypeable(List<String> names) {
        return names.stream()
                .filter(name -> !name.isEmpty() && !name.endsWith("/") && name.matches("[^\\s'\"\\\\]+"))
                .filter(ArgumentBytes::isPrintable)
                .distinct()
                .sorted()
                .toList();
    }
}
