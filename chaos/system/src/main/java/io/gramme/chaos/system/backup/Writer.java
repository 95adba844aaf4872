package io.gramme.chaos.system.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.backup.WriteHistory.Write;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Items;
import io.gramme.client.Patch;
import io.gramme.client.Siblings;
import io.gramme.client.StrongBucket;
import io.gramme.testkit.load.Threads;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/** Creates, overwrites and deletes the keys of one bucket, one at a time. Only one thread may control it. */
final class Writer {
    private static final int PAUSE_MILLIS = 20;
    private static final int MAX_LOGGED_FAILURES = 2;

    final Kind kind;
    final WriteHistory history = new WriteHistory();
    private CompletableFuture<Void> thread = CompletableFuture.completedFuture(null);
    private volatile boolean running;
    private int keyCount;
    private int failures;
    private long lastValue;

    /** The kinds of keys. Each has a bucket of the same name. */
    enum Kind {
        PLAIN,
        LWW,
        ITEMS,
        DOCUMENTS,
        STRONG;

        String bucket() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Whether a line of an export has this kind, and an item is in its collection. */
        boolean matches(JsonNode line) {
            return line.path("type").asText().equals(this == ITEMS ? "item" : this == STRONG ? "strong" : "")
                    && line.path("document").asBoolean() == (this == DOCUMENTS)
                    && (this != ITEMS
                            || line.path("key")
                                    .asText()
                                    .equals(collectionOf(line.path("sort").asText())));
        }
    }

    Writer(Kind kind) {
        this.kind = kind;
    }

    /** @param client must not retry, because the write of an abandoned attempt can appear at any later time */
    void start(GrammeClient client) {
        running = true;
        thread = Threads.start(kind.bucket(), () -> {
            while (running) {
                ThreadLocalRandom random = ThreadLocalRandom.current();
                boolean isNew = keyCount == 0 || random.nextInt(3) == 0;
                write(client, "k" + (isNew ? keyCount++ : random.nextInt(keyCount)), !isNew && random.nextInt(3) == 0);
                Threads.sleep(PAUSE_MILLIS);
            }
        });
    }

    /** Throws the exception that has ended the writer's thread, if any. */
    void checkThread() {
        thread.getNow(null);
    }

    void stop() {
        running = false;
        thread.join();
    }

    /** Writes and records a new value or a delete, and returns whether it was acknowledged. */
    boolean write(GrammeClient client, String key, boolean isDelete) {
        long value = isDelete ? WriteHistory.ABSENT : ++lastValue;
        long sentMillis = System.currentTimeMillis();
        try {
            if (isDelete) {
                delete(client, key);
            } else {
                put(client, key, value);
            }
            history.add(key, new Write(value, sentMillis, System.currentTimeMillis()));
            return true;
        } catch (GrammeException e) {
            history.add(key, new Write(value, sentMillis, WriteHistory.NEVER));
            if (++failures <= MAX_LOGGED_FAILURES) {
                SystemCheck.log("  a write to " + kind.bucket() + " failed: " + e.getMessage());
            }
            return false;
        }
    }

    private void put(GrammeClient client, String key, long value) {
        switch (kind) {
            case PLAIN ->
                bucket(client).put(key, value, bucket(client).getAll(key).context());
            case LWW -> bucket(client).put(key, value, Context.none());
            case ITEMS ->
                items(client, key)
                        .put(key, value, items(client, key).getAll(key).context());
            case DOCUMENTS -> client.documents(kind.bucket()).patch(key, Patch.set("/value", "v" + value));
            case STRONG -> strong(client).put(key, value);
        }
    }

    private void delete(GrammeClient client, String key) {
        switch (kind) {
            case PLAIN, LWW -> {
                Siblings<Long> found = bucket(client).getAll(key);
                if (!found.isEmpty()) {
                    bucket(client).delete(key, found.context());
                }
            }
            case ITEMS -> {
                Siblings<Long> found = items(client, key).getAll(key);
                if (!found.isEmpty()) {
                    items(client, key).delete(key, found.context());
                }
            }
            case DOCUMENTS -> client.documents(kind.bucket()).delete(key);
            case STRONG -> strong(client).delete(key);
        }
    }

    /** Returns the number in a sibling of an export. */
    static long valueOf(JsonNode sibling) {
        return Long.parseLong(
                sibling.path(sibling.has("text") ? "text" : "value").toString().replaceAll("\\D", ""));
    }

    private Bucket<String, Long> bucket(GrammeClient client) {
        return client.bucket(kind.bucket(), Codec.utf8(), Codec.decimal());
    }

    private Items<String, Long> items(GrammeClient client, String sortKey) {
        return bucket(client).items(collectionOf(sortKey), Codec.utf8());
    }

    /** The items are spread over ten collections by their last digit. */
    private static String collectionOf(String sortKey) {
        return sortKey.substring(sortKey.length() - 1);
    }

    private StrongBucket<String, Long> strong(GrammeClient client) {
        return client.strongBucket(kind.bucket(), Codec.utf8(), Codec.decimal());
    }
}
