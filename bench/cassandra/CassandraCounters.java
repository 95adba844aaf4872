import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.gramme.bench.scale.CounterStore;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Counters as rows with a counter column, incremented at QUORUM. The driver does not retry an increment. */
public final class CassandraCounters implements CounterStore {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CqlSession session;
    private final PreparedStatement update;
    private final PreparedStatement select;

    public CassandraCounters(int port) {
        ClassLoader loader = CassandraCounters.class.getClassLoader();
        session = CqlSession.builder()
                .addContactPoint(new InetSocketAddress("127.0.0.1", port))
                .withLocalDatacenter("datacenter1")
                .withClassLoader(loader)
                .withConfigLoader(DriverConfigLoader.programmaticBuilder(loader)
                        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, TIMEOUT)
                        .build())
                .build();
        session.execute("CREATE KEYSPACE documents WITH replication={'class':'SimpleStrategy','replication_factor':3}");
        session.execute("CREATE TABLE documents.counts (k text PRIMARY KEY, n counter)");
        update = session.prepare("UPDATE documents.counts SET n = n + 1 WHERE k = ?");
        select = session.prepare("SELECT n FROM documents.counts WHERE k = ?");
    }

    @Override
    public CompletableFuture<?> increment(String key) {
        return session.executeAsync(update.bind(key).setConsistencyLevel(ConsistencyLevel.QUORUM))
                .toCompletableFuture();
    }

    @Override
    public CompletableFuture<Long> get(String key) {
        return session.executeAsync(select.bind(key).setConsistencyLevel(ConsistencyLevel.QUORUM))
                .thenApply(rows -> Optional.ofNullable(rows.one())
                        .map(row -> row.getLong(0))
                        .orElse(0L))
                .toCompletableFuture();
    }

    @Override
    public void close() {
        session.close();
    }
}
