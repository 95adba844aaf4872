package io.gramme.testkit.real;

import io.gramme.testkit.RealCluster;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts a new cluster for each test; register it in an instance field. Tests that kill or pause nodes use it instead
 * of {@code @WithGramme}, so that they neither inherit nor leave behind hints and broken connections.
 */
final class FreshCluster implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
    private final int nodeCount;
    private RealCluster cluster;

    FreshCluster(int nodeCount) {
        this.nodeCount = nodeCount;
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        cluster = RealCluster.start(nodeCount);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (cluster != null) {
            context.getExecutionException().ifPresent(failure -> cluster.keep());
            cluster.close();
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == RealCluster.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return cluster;
    }
}
