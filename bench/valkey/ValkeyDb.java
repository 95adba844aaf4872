import io.gramme.bench.ycsb.PutGetDb;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.util.KeyValue;
import site.ycsb.ByteArrayByteIterator;
import site.ycsb.ByteIterator;
import site.ycsb.Status;

/**
 * A YCSB binding for Valkey, with one Jedis connection per thread to the primary on the local {@code port}. A write
 * sends {@code SET} and {@code WAITAOF 1 1} in one round trip, so that two of three copies are fsynced, as with W=2.
 */
public final class ValkeyDb extends PutGetDb {
    /** The same timeout as in the other bindings. */
    private static final int TIMEOUT_MILLIS = 10_000;

    private Jedis connection;

    @Override
    public void init() {
        connection = new Jedis("127.0.0.1", Integer.parseInt(getProperties().getProperty("port")), TIMEOUT_MILLIS);
    }

    @Override
    public void cleanup() {
        connection.close();
    }

    @Override
    public Status read(String table, String key, Set<String> fields, Map<String, ByteIterator> result) {
        try {
            byte[] value = connection.get(key.getBytes(StandardCharsets.UTF_8));
            if (value == null) {
                return Status.NOT_FOUND;
            }
            result.put(FIELD, new ByteArrayByteIterator(value));
            return Status.OK;
        } catch (JedisException failed) {
            return Status.ERROR;
        }
    }

    @Override
    protected Status put(String key, byte[] value) {
        try (Pipeline pipeline = connection.pipelined()) {
            Response<String> stored = pipeline.set(key.getBytes(StandardCharsets.UTF_8), value);
            Response<KeyValue<Long, Long>> fsyncs = pipeline.waitAOF(1, 1, TIMEOUT_MILLIS / 2);
            pipeline.sync();
            boolean durable = fsyncs.get().getKey() >= 1 && fsyncs.get().getValue() >= 1;
            return durable && stored.get().equals("OK") ? Status.OK : Status.ERROR;
        } catch (JedisException failed) {
            return Status.ERROR;
        }
    }
}
