import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.gramme.bench.ycsb.PutGetDb;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/**
 * A YCSB binding for etcd, with one jetcd client for all threads and the members in {@code urls}. It uses etcd's
 * defaults: reads are linearizable, and a majority has fsynced a write before it is acknowledged.
 */
public final class EtcdDb extends PutGetDb {
    /** The same timeout as in the other bindings. */
    private static final int TIMEOUT_SECONDS = 10;

    private static Client client;
    private static int users;

    private KV store;

    @Override
    public void init() {
        synchronized (EtcdDb.class) {
            if (users++ == 0) {
                client = Client.builder()
                        .endpoints(getProperties().getProperty("urls").split(","))
                        .build();
            }
            store = client.getKVClient();
        }
    }

    @Override
    public void cleanup() {
        synchronized (EtcdDb.class) {
            if (--users == 0) {
                client.close();
            }
        }
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        return await(store.get(ByteSequence.from(key, StandardCharsets.UTF_8)), response -> {
            if (response.getKvs().isEmpty()) {
                return Status.NOT_FOUND;
            }
            byte[] value = response.getKvs().get(0).getValue().getBytes();
            result.put(FIELD, new ByteArrayByteIterator(value));
            return Status.OK;
        });
    }

    @Override
    protected Status put(String key, byte[] value) {
        return await(
                store.put(ByteSequence.from(key, StandardCharsets.UTF_8), ByteSequence.from(value)),
                response -> Status.OK);
    }

    private static <T> Status await(CompletableFuture<T> response, Function<T, Status> status) {
        try {
            return status.apply(response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException failed) {
            return Status.ERROR;
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            return Status.ERROR;
        }
    }
}
