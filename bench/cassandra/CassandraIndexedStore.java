import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import io.gramme.bench.scale.IndexedStore;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.management.JMException;
import javax.management.MBeanServerConnection;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;

/** A Cassandra table with a storage-attached index (SAI). It uses prepared statements and token-aware routing. */
public final class CassandraIndexedStore implements IndexedStore {
    private static final int NODES = 3;

    private final int port;
    private final CqlSession session;
    private final PreparedStatement put;
    private PreparedStatement find;

    public CassandraIndexedStore(int port) throws InterruptedException {
        this.port = port;
        ClassLoader loader = CassandraIndexedStore.class.getClassLoader();
        session = CqlSession.builder()
                .addContactPoint(new InetSocketAddress("127.0.0.1", port))
                .withLocalDatacenter("datacenter1")
                .withClassLoader(loader)
                .withConfigLoader(DriverConfigLoader.programmaticBuilder(loader)
                        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "QUORUM")
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, Duration.ofSeconds(30))
                        // The connections must survive while the nodes are paused.
                        .withDuration(DefaultDriverOption.HEARTBEAT_INTERVAL, Duration.ofDays(1))
                        // By default, CREATE INDEX waits a second before it refreshes the driver's schema.
                        .withDuration(DefaultDriverOption.METADATA_SCHEMA_WINDOW, Duration.ofMillis(10))
                        .build())
                .build();
        // The load skips the commit log, until settle().
        changeSchema("CREATE KEYSPACE scale WITH replication={'class':'SimpleStrategy','replication_factor':3}"
                + " AND durable_writes=false");
        changeSchema("CREATE TABLE scale.users (k text PRIMARY KEY, term text, v blob)"
                + " WITH compression={'enabled':false}");
        put = session.prepare("INSERT INTO scale.users (k, term, v) VALUES (?, ?, ?)");
    }

    /** The driver's own wait ignores nodes that it has not connected to yet. */
    private void changeSchema(String statement) throws InterruptedException {
        session.execute(statement);
        for (int attempt = 0; attempt < 600; attempt++) {
            List<Row> versions = queryEachNode("SELECT schema_version FROM system.local");
            if (versions.size() == NODES && versions.stream().map(row -> row.getUuid(0)).distinct().count() == 1) {
                return;
            }
            Thread.sleep(100);
        }
        throw new IllegalStateException("Cassandra's nodes did not all apply " + statement);
    }

    /** Returns the first row from each connected node that has one. */
    private List<Row> queryEachNode(String query) {
        SimpleStatement statement = SimpleStatement.newInstance(query).setConsistencyLevel(ConsistencyLevel.ONE);
        return session.getMetadata().getNodes().values().stream()
                .filter(node -> node.getOpenConnections() > 0)
                .flatMap(node -> session.execute(statement.setNode(node)).all().stream().limit(1))
                .toList();
    }

    @Override
    public CompletableFuture<?> load(List<Entry> entries) {
        BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
        entries.forEach(entry -> batch.addStatement(bind(entry)));
        return session.executeAsync(batch.setConsistencyLevel(ConsistencyLevel.ALL).build()).toCompletableFuture();
    }

    @Override
    public CompletableFuture<?> put(Entry entry) {
        return session.executeAsync(bind(entry)).toCompletableFuture();
    }

    private BoundStatement bind(Entry entry) {
        return put.bind(entry.key(), entry.term(), ByteBuffer.wrap(entry.value()));
    }

    @Override
    public CompletableFuture<List<Map.Entry<String, byte[]>>> find(String term) {
        return session.executeAsync(find.bind(term)).toCompletableFuture().thenApply(result -> {
            List<Map.Entry<String, byte[]>> rows = new ArrayList<>();
            for (Row row : result.currentPage()) {
                rows.add(Map.entry(row.getString(0), ByteUtils.getArray(row.getByteBuffer(1))));
            }
            return rows;
        });
    }

    @Override
    public void createIndex() {
        session.execute("CREATE INDEX by_term ON scale.users (term) USING 'sai'");
    }

    @Override
    public boolean isIndexBuilt() {
        List<Row> status = queryEachNode(
                "SELECT is_queryable, is_building FROM system_views.sai_column_indexes WHERE keyspace_name = 'scale'");
        boolean built = status.size() == NODES && status.stream().allMatch(row -> row.getBoolean(0) && !row.getBoolean(1));
        if (built && find == null) {
            // A node refuses this statement until it has the index.
            find = session.prepare("SELECT k, v FROM scale.users WHERE term = ? LIMIT " + PAGE_ROWS);
        }
        return built;
    }

    @Override
    public void dropIndex() throws InterruptedException {
        changeSchema("DROP INDEX scale.by_term");
    }

    @Override
    public void settle() throws InterruptedException {
        changeSchema("ALTER KEYSPACE scale WITH durable_writes=true");
        for (int node = 1; node <= NODES; node++) {
            String url = "service:jmx:rmi:///jndi/rmi://127.0.0.1:" + (port + 1 + node) + "/jmxrmi";
            try (JMXConnector connector = JMXConnectorFactory.connect(new JMXServiceURL(url))) {
                flushAndAwaitCompactions(connector.getMBeanServerConnection());
            } catch (IOException | JMException e) {
                throw new IllegalStateException("cannot flush Cassandra's node " + node, e);
            }
        }
    }

    private static void flushAndAwaitCompactions(MBeanServerConnection node)
            throws IOException, JMException, InterruptedException {
        node.invoke(
                new ObjectName("org.apache.cassandra.db:type=StorageService"),
                "forceKeyspaceFlush",
                new Object[] {"scale", new String[0]},
                new String[] {String.class.getName(), String[].class.getName()});
        ObjectName pending = new ObjectName("org.apache.cassandra.metrics:type=Compaction,name=PendingTasks");
        do {
            Thread.sleep(500);
        } while ((Integer) node.getAttribute(pending, "Value") > 0);
    }

    @Override
    public void reconnect() {
        session.execute(SimpleStatement.newInstance("SELECT k FROM scale.users WHERE k = 'absent'")
                .setConsistencyLevel(ConsistencyLevel.ALL));
    }
}
