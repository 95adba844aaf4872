package io.gramme.cli.data;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Json;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a count or a clear: a bucket or a collection, within bounds.
 *
 * @param key the collection's key, or {@code null} for the bucket
 */
record Selection(String bucket, @Nullable String key, Bounds bounds) {
    /**
     * Parses {@code bucket} or {@code bucket/key}. An empty key is an error, so that an unset variable in a script does
     * not select the whole bucket.
     */
    static Selection of(String text, Bounds bounds) {
        int slash = text.indexOf('/');
        if (text.isEmpty() || slash == 0 || slash == text.length() - 1) {
            throw CommandFailure.usage("'" + text + "' has an empty " + (slash > 0 ? "key" : "bucket")
                    + "; use BUCKET/KEY for a collection, or BUCKET without a slash for a whole bucket");
        }
        if (slash > 0) {
            return new Selection(text.substring(0, slash), text.substring(slash + 1), bounds);
        }
        if (bounds.from != null || bounds.to != null) {
            throw CommandFailure.usage("--from and --to select sort keys, but '" + text
                    + "' is a bucket; name a collection as BUCKET/KEY, or use --prefix");
        }
        return new Selection(text, null, bounds);
    }

    /** {@code bucket} or {@code bucket/key}, escaped for a path. */
    String path() {
        return KeyName.percentEncode(bucket) + (key == null ? "" : "/" + KeyName.percentEncode(key));
    }

    /** Starts a document with the bucket and the key. */
    ObjectNode document() {
        ObjectNode document = Json.object();
        JsonNames.put(document, "bucket", bucket);
        if (key != null) {
            JsonNames.put(document, "key", key);
        }
        return document;
    }

    /** Describes the selected keys and items in a sentence. */
    String description() {
        String subject = key == null ? "plain keys and items of bucket " + this : "items of collection " + this;
        return bounds.parameters().isEmpty()
                ? "all " + subject
                : "the " + subject + " that match" + bounds.toCliArguments();
    }

    @Override
    public String toString() {
        return key == null ? bucket : bucket + "/" + key;
    }
}
