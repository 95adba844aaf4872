package io.gramme.node.app;

import io.gramme.node.base.isolation.ShardGuard;
import com.codahale.metrics.MetricRegistry;
import io.gramme.common.pem.PemException;
import io.gramme.node.api.http.CertificateReloader;
import io.gramme.node.api.http.HttpAssembly;
import io.gramme.node.api.http.HttpServers;
import io.gramme.node.api.http.HttpTls;
import io.gramme.node.api.http.StartupParts;
import io.gramme.node.api.http.admin.OperatorRoutes;
import io.gramme.node.base.admission.ReadMemory;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.logging.Logging;
import io.gramme.node.base.metrics.dropwizard.DropwizardMetrics;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.nio.NioFiles;
import io.gramme.node.base.runtime.nio.ReaderPool;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.nio.SystemRandomness;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import io.gramme.node.base.runtime.vertx.EventLoop;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.clocks.AgreedClock;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Datagrams;
import io.gramme.node.cluster.transport.HandshakePolicy;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.NodeTransport;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.kryo.KryoCodec;
import io.gramme.node.cluster.transport.vertx.VertxSockets;
import io.gramme.node.cluster.transport.wire.EmulatedWan;
import io.gramme.node.cluster.transport.wire.HostNameResolver;
import io.gramme.node.cluster.transport.wire.ShardPorts;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.cluster.transport.wire.WireTransport;
import io.gramme.node.replication.snapshot.Snapshots;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Waits for a port to open, and names its setting if it does not. */
final class Listening {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private Listening() {}

    static Address open(
            String description, Address address, BiFunction<String, Integer, CompletionStage<Integer>> server)
            throws IOException, InterruptedException {
        return new Address(
                address.host(), await(description, address, server.apply(address.host(), address.port())));
    }

    static <T> T await(String description, Address address, CompletionStage<T> listening)
            throws IOException, InterruptedException {
        try {
            return listening.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException fault) {
            throw new IOException(
                    "listen." + description + " " + address + " cannot be used: " + reason(fault.getCause()), fault);
        } catch (TimeoutException e) {
            throw new IOException("listen." + description + " " + address + " did not open in time", e);
        }
    }

    private static String reason(@Nullable Throwable cause) {
        return cause == null ? "unknown" : String.valueOf(cause.getMessage());
    }
}
