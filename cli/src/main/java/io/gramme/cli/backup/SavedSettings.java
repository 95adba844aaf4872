package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.data.JsonNames;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of all buckets at a restore point, by bucket. A bucket's document has only the settings that are set. */
record SavedSettings(Map<String, ObjectNode> byBucket) {
    private static final List<String> QUORUMS = List.of("r", "w", "pr", "pw");

    static SavedSettings read(Repository repository, RestorePoint point) throws IOException {
        Map<String, ObjectNode> byBucket = new TreeMap<>();
        for (JsonNode bucket : point.readBuckets(repository)) {
            byBucket.put(String.valueOf(JsonNames.get(bucket, "bucket")), normalize(bucket.path("settings")));
        }
        return new SavedSettings(byBucket);
    }

    /** Returns a copy of a bucket's document with only the settings that are set. */
    static ObjectNode normalize(JsonNode settings) {
        ObjectNode set = Json.object();
        settings.properties().stream()
                .filter(setting -> !setting.getValue().isNull())
                .forEach(setting -> set.set(setting.getKey(), setting.getValue()));
        return set.remove(List.of("bucket", "bucketBase64", "n"));
    }

    static String siblingsOf(JsonNode settings) {
        return settings.path("siblings").asText("keep");
    }

    ObjectNode of(String bucket) {
        return byBucket.getOrDefault(bucket, Json.object());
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
