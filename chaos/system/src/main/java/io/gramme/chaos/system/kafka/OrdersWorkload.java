package io.gramme.chaos.system.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.gramme.client.AsyncBucket;
import io.gramme.client.AsyncItems;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.KeyQuery;
import io.gramme.client.ReadOptions;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import io.gramme.testkit.load.Load;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * The bucket and its workload: text keys, binary keys, items, and plain keys that look like those items. The set of
 * keys keeps growing, so that most keys change only once or twice and a later write does not hide a missed one.
 */
final class OrdersWorkload implements Load.Workload {
    private static final ReadOptions CONSISTENT = ReadOptions.defaults().withConsistent();

    private final Bucket<byte[], byte[]> bucket;
    private final AsyncBucket<byte[], byte[]> async;
    private final Random random = new Random(1);
    private int createdKeys;

    /** A plain key or an item, with one character for each byte. The sort key of a plain key is empty. */
    record KeyOrItem(String key, String sortKey) {
        static KeyOrItem of(byte[] key, byte[] sortKey) {
            return new KeyOrItem(new String(key, ISO_8859_1), new String(sortKey, ISO_8859_1));
        }

        static KeyOrItem numbered(int number) {
            int group = number / 4;
            return switch (number % 4) {
                case 0 -> new KeyOrItem("order:" + group, "");
                case 1 -> new KeyOrItem("\u00ff\0%" + group, "");
                case 2 -> new KeyOrItem("customer" + group % 20, Integer.toString(group));
                default -> new KeyOrItem("customer" + group % 20 + "/" + group, "");
            };
        }
    }

    OrdersWorkload(GrammeClient client, String name) {
        bucket = client.bucket(name, Codec.bytes(), Codec.bytes());
        async = bucket.async();
    }

    static String describe(byte[] value, boolean expires) {
        return new String(value, ISO_8859_1) + (expires ? " with a TTL" : "");
    }

    @Override
    public CompletableFuture<?> next() {
        int choice = random.nextInt(10);
        byte[] value = ((random.nextInt(4) == 0 ? "\u00ff" : "v") + random.nextLong()).getBytes(ISO_8859_1);
        WriteOptions options =
                choice == 0 ? WriteOptions.defaults().withTtl(Duration.ofDays(1)) : WriteOptions.defaults();
        if (choice < 5 || createdKeys == 0) {
            return put(KeyOrItem.numbered(createdKeys++), value, Context.none(), options);
        }
        KeyOrItem name = KeyOrItem.numbered(random.nextInt(createdKeys));
        if (choice == 5) {
            // Without a context, this adds a sibling.
            return put(name, value, Context.none(), options);
        }
        return get(name)
                .thenCompose(current -> choice < 8 || current.isEmpty()
                        ? put(name, value, current.context(), options).thenRun(() -> {})
                        : delete(name, current.context()).thenRun(() -> {}));
    }

    /** Returns the sorted {@linkplain #describe descriptions} of the siblings of every key and item. */
    Map<KeyOrItem, List<String>> read() {
        Map<KeyOrItem, List<String>> all = new HashMap<>();
        bucket.allKeysAndItems(KeyQuery.all()).forEach(listed -> {
            KeyOrItem name =
                    KeyOrItem.of(listed.key(), listed.sort(Codec.bytes()).orElse(new byte[0]));
            List<String> siblings = get(name).join().all().stream()
                    .map(sibling -> describe(sibling.value(), sibling.expires() != null))
                    .sorted()
                    .toList();
            if (!siblings.isEmpty()) {
                all.put(name, siblings);
            }
        });
        return all;
    }

    private CompletableFuture<Siblings<byte[]>> get(KeyOrItem name) {
        return name.sortKey().isEmpty()
                ? async.getAll(bytes(name.key()), CONSISTENT)
                : items(name).getAll(bytes(name.sortKey()), CONSISTENT);
    }

    private CompletableFuture<?> put(KeyOrItem name, byte[] value, Context context, WriteOptions options) {
        return name.sortKey().isEmpty()
                ? async.put(bytes(name.key()), value, context, options)
                : items(name).put(bytes(name.sortKey()), value, context, options);
    }

    private CompletableFuture<?> delete(KeyOrItem name, Context context) {
        return name.sortKey().isEmpty()
                ? async.delete(bytes(name.key()), context)
                : items(name).delete(bytes(name.sortKey()), context);
    }

    private AsyncItems<byte[], byte[]> items(KeyOrItem name) {
        return async.items(bytes(name.key()), Codec.bytes());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(ISO_8859_1);
    }
}
