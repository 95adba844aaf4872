package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.EntrySink;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.BucketPolicies;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings of the buckets at a restore point, by bucket. A bucket's document has only the settings that are set.
 *
 * @param byBucket the settings that belong to the data; dropped buckets are omitted
 * @param policies the settings of {@link BucketPolicies}, which belong to the cluster's administrator
 */
record SavedSettings(Map<String, ObjectNode> byBucket, Map<String, ObjectNode> policies) {
    private static final List<String> QUORUMS = List.of("r", "w", "pr", "pw");

    static SavedSettings read(Repository repository, RestorePoint point) throws IOException {
        Map<String, ObjectNode> byBucket = new TreeMap<>();
        Map<String, ObjectNode> policies = new TreeMap<>();
        for (JsonNode bucket : point.readBuckets(repository)) {
            String name = String.valueOf(JsonNames.get(bucket, "bucket"));
            JsonNode settings = bucket.path("settings");
            policies.put(name, policyOf(settings));
            if (!BucketPolicies.stateOf(settings).equals(BucketPolicies.DROPPED)) {
                byBucket.put(name, normalize(settings));
            }
        }
        return new SavedSettings(byBucket, policies);
    }

    /** Returns a copy of a bucket's document with only the settings that are set and belong to the data. */
    static ObjectNode normalize(JsonNode settings) {
        return withoutDefaults(settings).remove(BucketPolicies.SETTINGS).remove(List.of("bucket", "bucketBase64", "n"));
    }

    static ObjectNode policyOf(JsonNode settings) {
        return withoutDefaults(settings).retain(BucketPolicies.SETTINGS);
    }

    private static ObjectNode withoutDefaults(JsonNode settings) {
        ObjectNode set = Json.object();
        settings.properties().stream()
                .filter(setting -> !setting.getValue().isNull())
                .forEach(setting -> set.set(setting.getKey(), setting.getValue()));
        return set;
    }

    static String siblingsOf(JsonNode settings) {
        return settings.path("siblings").asText("keep");
    }

    ObjectNode of(String bucket) {
        return byBucket.getOrDefault(bucket, Json.object());
    }

    ObjectNode policy(String bucket) {
        return policies.getOrDefault(bucket, Json.object());
    }

    boolean isDropped(String bucket) {
        return BucketPolicies.stateOf(policy(bucket)).equals(BucketPolicies.DROPPED);
    }

    /** Omits the keys of dropped buckets, which stay in a generation because a drop writes no deletes. */
    EntrySink withoutDropped(EntrySink sink) {
        return entry -> {
            if (!isDropped(KeyName.text(entry.key().bucket()))) {
                sink.accept(entry);
            }
        };
    }

    /** The setting {@code siblings} of a key's bucket. */
    String siblings(KeyId key) {
        return siblingsOf(of(KeyName.text(key.bucket())));
    }

    /** A bucket's settings for a cluster with this N, which refuses higher quorums. */
    ObjectNode fittedTo(String bucket, int replicas) {
        ObjectNode fitted = of(bucket).deepCopy();
        QUORUMS.stream()
                .filter(quorum -> fitted.path(quorum).asInt() > replicas)
                .forEach(quorum -> fitted.put(quorum, replicas));
        return fitted;
    }
}
