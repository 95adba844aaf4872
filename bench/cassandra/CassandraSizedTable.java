import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.gramme.bench.scale.SizedTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/**
 * A Cassandra table with one blob column and the default compression, at replication factor 1. Its size is that of the
 * SSTables on all three nodes, with their indexes and filters, and without the commit log.
 */
public final class CassandraSizedTable implements SizedTable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String KEYSPACE = "space";
    private static final int NODES = 3;

    private final int port;
    private final CqlSession session;
    private int tables;
    private String table;
    private PreparedStatement put;

    public CassandraSizedTable(int port) {
        this.port = port;
        ClassLoader loader = CassandraSizedTable.class.getClassLoader();
        session = CqlSession.builder()
                .addContactPoint(new InetSocketAddress("127.0.0.1", port))
                .withLocalDatacenter("datacenter1")
                .withClassLoader(loader)
                .withConfigLoader(DriverConfigLoader.programmaticBuilder(loader)
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
                        .build())
                .build();
        session.execute("CREATE KEYSPACE " + KEYSPACE + " WITH replication={'class':'SimpleStrategy','replication_factor':1}");
    }

    @Override
    public void startTable() {
        table = "orders" + ++tables;
        session.execute("CREATE TABLE " + KEYSPACE + "." + table + " (k text PRIMARY KEY, v blob)");
        put = session.prepare("INSERT INTO " + KEYSPACE + "." + table + " (k, v) VALUES (?, ?)");
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value) {
        return session.executeAsync(put.bind(key, ByteBuffer.wrap(value))).toCompletableFuture();
    }

    @Override
    public long compact() {
        long bytes = 0;
        for (int node = 1; node <= NODES; node++) {
            String url = "service:jmx:rmi:///jndi/rmi://127.0.0.1:" + (port + 1 + node) + "/jmxrmi";
            try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(url))) {
                bytes += compact(connector.getMBeanServerConnection());
            } catch (IOException | JMException e) {
                throw new IllegalStateException("node " + node + " of Cassandra could not be compacted", e);
            }
        }
        return bytes;
    }

    /** Does what {@code nodetool flush}, {@code compact} and {@code tablestats} do. */
    private long compact(MBeanServerConnection node) throws IOException, JMException {
        ObjectName storage = new ObjectName("org.apache.cassandra.db:type=StorageService");
        String[] names = {table};
        String string = String.class.getName();
        String strings = String[].class.getName();
        node.invoke(storage, "forceKeyspaceFlush", new Object[] {KEYSPACE, names}, new String[] {string, strings});
        node.invoke(
                storage,
                "forceKeyspaceCompaction",
                new Object[] {false, KEYSPACE, names},
                new String[] {"boolean", string, strings});
        ObjectName size = new ObjectName(
                "org.apache.cassandra.metrics:type=Table,keyspace=" + KEYSPACE + ",scope=" + table + ",name=LiveDiskSpaceUsed");
        return (Long) node.getAttribute(size, "Count");
    }
}
