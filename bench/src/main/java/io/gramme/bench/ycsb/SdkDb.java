package io.gramme.bench.ycsb;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.ReadOptions;
import io.gramme.client.Sibling;
import io.gramme.client.Versioned;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/**
 * A YCSB binding for the SDK, with one client for all threads. Properties: {@code urls}, {@code bucket}, and
 * {@code contexts=true} for a bucket that keeps siblings. With contexts, an update reads the key first and writes
 * with the returned causal context. {@code r} overrides the read quorum, and {@code ca} and {@code token} select TLS.
 */
public final class SdkDb extends PutGetDb {
    private static @Nullable GrammeClient sharedClient;
    private static int users;

    private @Nullable Bucket<String, byte[]> bucket;
    private boolean usesContexts;
    private ReadOptions readOptions = ReadOptions.defaults();

    @Override
    public void init() {
        usesContexts = Boolean.parseBoolean(getProperties().getProperty("contexts", "false"));
        if (getProperties().containsKey("r")) {
            readOptions = readOptions.withR(Integer.parseInt(getProperties().getProperty("r")));
        }
        synchronized (SdkDb.class) {
            GrammeClient client = sharedClient;
            if (client == null) {
                client = connect();
                sharedClient = client;
            }
            users++;
            bucket = client.bucket(getProperties().getProperty("bucket", "ycsb"), Codec.utf8(), Codec.bytes());
        }
    }

    private GrammeClient connect() {
        GrammeClient.Builder builder =
                GrammeClient.builder().token(getProperties().getProperty("token"));
        String authority = getProperties().getProperty("ca");
        if (authority != null) {
            builder.trust(Path.of(authority));
        }
        for (String url : getProperties().getProperty("urls", "127.0.0.1:7070").split(",", -1)) {
            builder.endpoint((authority == null ? "http://" : "https://") + url);
        }
        return builder.build();
    }

    @Override
    public void cleanup() {
        synchronized (SdkDb.class) {
            GrammeClient client = sharedClient;
            if (--users == 0 && client != null) {
                client.close();
                sharedClient = null;
            }
        }
    }

    private Bucket<String, byte[]> bucket() {
        Bucket<String, byte[]> current = bucket;
        if (current == null) {
            throw new IllegalStateException("used before init");
        }
        return current;
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        try {
            if (usesContexts) {
                return readAll(key, result);
            }
            Optional<Versioned<byte[]>> found = bucket().get(key, readOptions);
            found.ifPresent(versioned -> result.put(FIELD, new ByteArrayByteIterator(versioned.value())));
            return found.isPresent() ? Status.OK : Status.NOT_FOUND;
        } catch (GrammeException e) {
            return Status.ERROR;
        }
    }

    /** Reads from a bucket that keeps siblings, in which several values are a successful result. */
    private Status readAll(String key, Map<String, ByteIterator> result) {
        List<Sibling<byte[]>> siblings = bucket().getAll(key, readOptions).all();
        siblings.forEach(sibling -> result.put(FIELD, new ByteArrayByteIterator(sibling.value())));
        return siblings.isEmpty() ? Status.NOT_FOUND : Status.OK;
    }

    @Override
    protected Status put(String key, byte[] value) {
        return put(key, value, Context.none());
    }

    @Override
    public Status update(String table, String key, Map<String, ByteIterator> values) {
        if (!usesContexts) {
            return super.update(table, key, values);
        }
        try {
            Context context = bucket().getAll(key).context();
            return put(key, values.values().iterator().next().toArray(), context);
        } catch (GrammeException e) {
            return Status.ERROR;
        }
    }

    private Status put(String key, byte[] value, Context context) {
        try {
            bucket().put(key, value, context);
            return Status.OK;
        } catch (GrammeException e) {
            return Status.ERROR;
        }
    }
}
