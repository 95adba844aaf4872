import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import io.gramme.bench.scale.TailClient;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Sessions of Cassandra's Java driver at LOCAL_QUORUM, with idempotent prepared statements on one blob column. */
public final class CassandraTailClients implements TailClient.Factory {
    private static final Duration SCHEMA_TIMEOUT = Duration.ofMinutes(1);
    /** The shortest delay of Gramme's hedges. */
    private static final Duration SPECULATION_DELAY = Duration.ofMillis(15);

    private final int port;

    public CassandraTailClients(int port) {
        this.port = port;
    }

    @Override
    public TailClient connect(boolean speculates) {
        ProgrammaticDriverConfigLoaderBuilder config = DriverConfigLoader.programmaticBuilder(getClass().getClassLoader())
                .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "LOCAL_QUORUM")
                .withBoolean(DefaultDriverOption.REQUEST_DEFAULT_IDEMPOTENCE, true);
        if (speculates) {
            config.withString(DefaultDriverOption.SPECULATIVE_EXECUTION_POLICY_CLASS, "ConstantSpeculativeExecutionPolicy")
                    .withInt(DefaultDriverOption.SPECULATIVE_EXECUTION_MAX, 3)
                    .withDuration(DefaultDriverOption.SPECULATIVE_EXECUTION_DELAY, SPECULATION_DELAY);
        }
        CqlSession session = CqlSession.builder()
                .withClassLoader(getClass().getClassLoader())
                .addContactPoint(new InetSocketAddress("127.0.0.1", port))
                .withLocalDatacenter("datacenter1")
                .withConfigLoader(config.build())
                .build();
        for (String statement : new String[] {
            "CREATE KEYSPACE IF NOT EXISTS tail WITH replication={'class':'SimpleStrategy','replication_factor':3}",
            "CREATE TABLE IF NOT EXISTS tail.t (k text PRIMARY KEY, v blob)"
        }) {
            session.execute(SimpleStatement.newInstance(statement).setIdempotent(false).setTimeout(SCHEMA_TIMEOUT));
        }
        PreparedStatement get = session.prepare("SELECT v FROM tail.t WHERE k=?");
        PreparedStatement put = session.prepare("INSERT INTO tail.t (k,v) VALUES (?,?)");
        return new TailClient() {
            @Override
            public CompletionStage<?> get(String key) {
                return session.executeAsync(get.bind(key));
            }

            @Override
            public CompletionStage<?> put(String key, byte[] value) {
                return session.executeAsync(put.bind(key, ByteBuffer.wrap(value)));
            }

            @Override
            public void close() {
                session.close();
            }
        };
    }
}
