package io.gramme.node.api.http;

import io.gramme.node.app.LiveCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts real nodes before the first test of one class and stops them after its last. */
final class ClusterExtension implements BeforeAllCallback, AfterAllCallback {
    /** How long a test waits for a condition. Only a failing test waits this long. */
    static final Duration WAIT = Duration.ofMinutes(2);

    private final int size;
    private LiveCluster cluster;

    ClusterExtension(int size) {
        this.size = size;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        cluster = LiveCluster.start(size, Map.of());
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        if (cluster != null) {
            cluster.close();
        }
    }

    LiveCluster cluster() {
        return cluster;
    }

    /** Returns the first node's data port. */
    int dataPort() {
        return cluster.dataPort(0);
    }

    /** Returns the first node's admin port. */
    int adminPort() {
        return cluster.adminPort(0);
    }
}
