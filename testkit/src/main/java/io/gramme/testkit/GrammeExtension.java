package io.gramme.testkit;

import io.gramme.client.GrammeClient;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit 5 extension that provides a running cluster. Use {@link WithGramme}, or register the extension in a static
 * field if the cluster needs custom settings.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final GrammeExtension GRAMME = GrammeExtension.of(RealCluster.builder().nodes(5).set("replication.n", "5"));
 * }</pre>
 *
 * <p>With the annotation, all test classes that request the same number of nodes share one cluster, which stops at the
 * end of the test run. With a field, the cluster starts before the first test of the class and stops after the last.
 *
 * <p>Before each test, killed or paused nodes are brought back, and all nodes are ready and connected. Stored data is
 * not cleared, so each test should use its own bucket. After a failure, the directory with the logs is kept and its
 * path is printed.
 */
public final class GrammeExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(GrammeExtension.class);

    private final RealCluster.@Nullable Builder builder;
    private @Nullable RealCluster cluster;

    /** Used by {@link WithGramme}. */
    GrammeExtension() {
        this.builder = null;
    }

    private GrammeExtension(RealCluster.Builder builder) {
        this.builder = builder;
    }

    /** Returns an extension that starts a cluster from the given builder. */
    public static GrammeExtension of(RealCluster.Builder builder) {
        return new GrammeExtension(builder);
    }

    /** Returns the cluster. Available only while the tests of the class are running. */
    public RealCluster cluster() {
        RealCluster running = cluster;
        if (running == null) {
            throw new IllegalStateException(
                    "the cluster is only available while the class's tests run: make the field static");
        }
        return running;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        cluster = builder == null ? sharedCluster(context) : builder.start();
    }

    private static RealCluster sharedCluster(ExtensionContext context) {
        WithGramme annotation = context.getRequiredTestClass().getAnnotation(WithGramme.class);
        int nodes = annotation == null ? 3 : annotation.nodes();
        return context.getRoot()
                .getStore(NAMESPACE)
                .getOrComputeIfAbsent(
                        nodes, nodeCount -> new SharedCluster(RealCluster.start(nodes)), SharedCluster.class)
                .cluster();
    }

    /** Closed by JUnit's store at the end of the test run. Spring Boot 3.5's JUnit knows only the older interface. */
    @SuppressWarnings("deprecation")
    private record SharedCluster(RealCluster cluster)
            implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() {
            cluster.close();
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster().heal();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getExecutionException().isPresent()) {
            cluster().keep();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        RealCluster running = cluster;
        if (running != null && builder != null) {
            running.close();
        }
        cluster = null;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == RealCluster.class || type == GrammeClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        boolean isCluster = parameter.getParameter().getType() == RealCluster.class;
        return isCluster ? cluster() : cluster().client();
    }
}
