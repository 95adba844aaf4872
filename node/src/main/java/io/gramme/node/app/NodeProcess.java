package io.gramme.node.app;

import com.codahale.metrics.MetricRegistry;
import io.gramme.common.pem.PemFault;
import io.gramme.node.api.http.CertificateWatch;
import io.gramme.node.api.http.HttpAssembly;
import io.gramme.node.api.http.HttpServers;
import io.gramme.node.api.http.HttpTls;
import io.gramme.node.api.http.StartupParts;
import io.gramme.node.api.http.admin.ClusterHealthGauges;
import io.gramme.node.api.http.admin.OperatorRoutes;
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
import io.gramme.node.base.traces.Spans;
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
import io.gramme.node.cluster.transport.wire.HostNames;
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

/**
 * Runs a {@link Node} as an operating-system process, with real event loops, disk, sockets and HTTP servers. On SIGTERM
 * it stops accepting connections, completes requests in flight, flushes all data and marks the directory clean.
 */
final class NodeProcess {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme");
    private static final int MAX_SHARDS = 16;
    private static final int READERS_PER_SHARD = 16;
    private static final int MAX_READERS = 128;
    private static final int QUEUE = 1 << 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int EXIT_FATAL = 1;
    /** The minimum peer connections per event loop, so that a low file limit never shuts members out. */
    private static final int MIN_PEER_CONNECTIONS = 32;

    private final Loaded loaded;
    private final GrammeConfig config;
    private final Vertx vertx;
    private final List<Context> contexts = new ArrayList<>();
    private final List<EventLoop> loops = new ArrayList<>();
    private final ThreadExecutor writer;
    private final ThreadExecutor background;
    private final ThreadExecutor cells;
    private final ReaderPool readers;
    private final ThreadExecutor adminWork = thread("admin");
    private final AgreedClock clock = new AgreedClock(new SystemClock());
    private final Randomness randomness = new SystemRandomness().seeded();
    private final DropwizardMetrics metrics;
    private final VertxSockets sockets;
    private @Nullable EmulatedWan wan;
    private final @Nullable TraceExport traces;
    private OpenFiles.Shares shares = OpenFiles.Shares.NONE;
    private @Nullable CertificateWatch certificate;

    private NodeProcess(Loaded loaded) {
        this.loaded = loaded;
        this.writer = thread("log-writer");
        this.background = thread("background");
        this.cells = thread("cells");
        this.config = loaded.config();
        int shards = config.node().shards().orElseGet(NodeProcess::defaultShardCount);
        this.readers = new ReaderPool(
                Math.min(MAX_READERS, READERS_PER_SHARD * shards),
                broken -> onFatal("a disk read threw an exception", broken));
        this.vertx = Vertx.vertx(new VertxOptions()
                .setPreferNativeTransport(true)
                .setEventLoopPoolSize(shards)
                // Vert.x serves nothing from the class path, and its cache would outlive a killed process.
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
        for (int shard = 0; shard < shards; shard++) {
            Context context = ((VertxInternal) vertx).createEventLoopContext();
            contexts.add(context);
            loops.add(new EventLoop(context, broken -> onFatal("an event loop task threw an exception", broken)));
        }
        this.metrics = new DropwizardMetrics(new MetricRegistry(), Version.TEXT, Version.COMMIT);
        this.traces = config.traces().isOn() ? new TraceExport(config, metrics.traces(), loops.get(0)) : null;
        this.sockets = new VertxSockets(
                vertx,
                TransportConfig.DEFAULTS,
                metrics.transport(),
                config.listen().peer().host());
        if (config.cluster().secret().isPresent()) {
            sockets.prepareTls();
        }
    }

    private static int defaultShardCount() {
        return Math.min(MAX_SHARDS, Integer.highestOneBit(Runtime.getRuntime().availableProcessors()));
    }

    private ThreadExecutor thread(String name) {
        return new ThreadExecutor(
                name, QUEUE, broken -> onFatal("a task on thread " + name + " threw an exception", broken));
    }

    private static void onFatal(String message, Throwable cause) {
        LOG.error("stopping immediately: {}", OpenFiles.now().explain(message), cause);
        Runtime.getRuntime().halt(EXIT_FATAL);
    }

    /**
     * Runs a node until the process receives a stop signal.
     *
     * @param file the configuration file, if there is one
     * @throws IOException if the node cannot start; the message is for the operator
     */
    static void run(Loaded loaded, Optional<Path> file, Consumer<Running> onStarted)
            throws IOException, InterruptedException {
        loaded.warnings().forEach(warning -> LOG.warn("{}", warning));
        Running running = start(loaded, file, UnaryOperator.identity());
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            boolean clean = running.stop();
                            stopped.countDown();
                            if (clean) {
                                // After a signal the JVM exits with 143, even if its hooks succeed, and supervisors
                                // treat that as a failure.
                                Runtime.getRuntime().halt(0);
                            }
                        },
                        "stop"));
        onStarted.accept(running);
        stopped.await();
    }

    /**
     * Starts a node, which runs until it is stopped.
     *
     * @throws IOException if the node cannot start; the message is for the operator
     */
    static Running start(Loaded loaded) throws IOException, InterruptedException {
        return start(loaded, Optional.empty(), UnaryOperator.identity());
    }

    /** @param disk wraps the data directory, so that tests can delay its operations */
    static Running start(Loaded loaded, Optional<Path> file, UnaryOperator<Files> disk)
            throws IOException, InterruptedException {
        NodeProcess process = new NodeProcess(loaded);
        try {
            return process.open(MemberFile.of(loaded.config(), file), disk);
        } catch (IOException | RuntimeException fault) {
            process.release();
            throw fault;
        }
    }

    /** A running node. */
    final class Running {
        private final Node node;
        private final HttpAssembly front;
        private final HttpServers servers;
        private final Address data;
        private final Address admin;

        Running(Node node, HttpAssembly front, HttpServers servers, Address data, Address admin) {
            this.node = node;
            this.front = front;
            this.servers = servers;
            this.data = data;
            this.admin = admin;
        }

        Node node() {
            return node;
        }

        /** Checks the certificate files without waiting for the next periodic check. */
        void checkCertificate() {
            if (certificate != null) {
                background.execute(certificate::poll);
            }
        }

        /** Returns the paths of the admin port. */
        List<String> adminPaths() {
            return front.adminPaths();
        }

        /** Returns the bound address of the data port. */
        Address data() {
            return data;
        }

        /** Returns the bound address of the admin port. */
        Address admin() {
            return admin;
        }

        /** Stops the node and releases all threads. Blocks. Returns whether the directory was marked clean. */
        boolean stop() {
            boolean clean = NodeProcess.this.stop(node, servers);
            release();
            return clean;
        }
    }

    private Running open(Optional<MemberFile> record, UnaryOperator<Files> disk)
            throws IOException, InterruptedException {
        Path directory = Path.of(config.node().dataDir());
        ObsoleteFiles.clear(directory);
        shares = OpenFiles.shares(directory, config.limits().connections());
        HttpAssembly.StaticServices offers =
                NodeHttpSource.services(config, perLoop(shares.clients()), metrics, clock, randomness.fork("http"));
        StartupParts parts = new StartupParts(offers);
        HttpTls tls = new HttpTls(config.tls().mode());
        HttpServers servers = new HttpServers(vertx, contexts, parts, shares.operators(), tls);
        Address early = listenWhileOpening(servers, tls);
        wan = WanFile.open(config, loops.get(0), background::execute);
        Node node = Node.open(
                config,
                ports(disk.apply(new NioFiles(directory))),
                new RecoveryReports(clock, parts::progress, LOG::info));
        WireTransport transport = (WireTransport) node.transport();
        transport.start();
        PeerAddress peer = started(
                "peer",
                config.listen().peer(),
                sockets.listen(
                        transport,
                        contexts,
                        peerAddress(config.listen().peer()),
                        config.listen().peer().port() == 0));
        HttpAssembly front = new HttpAssembly(source(node), offers);
        watchCertificate(tls, node);
        started(
                "admin",
                config.listen().admin(),
                CompletableFuture.runAsync(() -> parts.attach(front), loops.get(0)::execute));
        Address data = listen("data", config.listen().data(), servers::listenData);
        Address admin = early != null ? early : listen("admin", config.listen().admin(), servers::listenAdmin);
        FormerMembership former = record.map(MemberFile::read).orElse(null);
        loops.get(0).execute(() -> record.ifPresent(file -> file.follow(node, background::execute)));
        node.start(
                new Addresses(advertised(data), advertised(admin), advertised(new Address(peer.host(), peer.port()))),
                former);
        node.onReady(() -> LOG.info("{} is ready", config.node().name()));
        String scheme = config.tls().isOn() ? "https://" : "http://";
        LOG.info(
                "gramme {} node {} of cluster {} in {}: data {}  admin {}  peers {}:{}  shards {}",
                Version.TEXT,
                config.node().name(),
                config.cluster().name(),
                directory.toAbsolutePath(),
                scheme + data,
                scheme + admin,
                peer.host(),
                peer.port(),
                loops.size());
        return new Running(node, front, servers, data, admin);
    }

    /**
     * Opens the admin port for health probes. Returns {@code null} if it cannot; the second attempt then reports the
     * fault, after the more helpful message that another process has locked the data directory.
     */
    private @Nullable Address listenWhileOpening(HttpServers servers, HttpTls tls) throws InterruptedException {
        try {
            if (config.tls().isOn()) {
                tls.install(TlsFiles.read(config.tls(), Main::text, new ArrayList<>())
                        .orElseThrow(IOException::new));
            }
            return listen("admin", config.listen().admin(), servers::listenAdmin);
        } catch (IOException | PemFault | IllegalArgumentException reportedLater) {
            return null;
        }
    }

    /** Loads the certificate of the HTTP ports and starts watching its files. */
    private void watchCertificate(HttpTls tls, Node node) throws IOException {
        if (config.tls().isOn()) {
            CertificateWatch watch = new CertificateWatch(
                    config.tls(),
                    tls,
                    new CertificateWatch.Ports(
                            Main::text, clock, loops.get(0)::execute, node.events(), node.membership()::onCondition));
            watch.begin();
            metrics.certificate(watch::secondsLeft);
            certificate = watch;
            watch(watch);
        }
    }

    private void watch(CertificateWatch watch) {
        loops.get(0)
                .schedule(
                        CertificateWatch.POLL_MILLIS,
                        () -> background.execute(() -> {
                            watch.poll();
                            watch(watch);
                        }));
    }

    private int perLoop(int connections) {
        return Math.max(1, connections / loops.size());
    }

    private NodeHttpSource source(Node node) {
        Snapshots snapshots = new Snapshots(
                new Snapshots.Ports(node::engine, node.tasks(), node.membership(), node.control(), background, clock),
                Path.of(config.node().dataDir()),
                SnapshotCells.ALL);
        OperatorRoutes.Settings settingsInForce =
                new OperatorRoutes.Settings(loaded.settings(), Logging::level, Logging::newest);
        NodeHttpSource source = new NodeHttpSource(node, snapshots, settingsInForce);
        metrics.clusterHealth(() -> ClusterHealthGauges.of(
                source.views().current(), source.unjoinedWithKeys(), source.hints(), source.lag()));
        return source;
    }

    /** A peer address cannot have port 0. The sockets ignore the substitute when they choose a free port. */
    private static PeerAddress peerAddress(Address address) {
        return new PeerAddress(address.host(), Math.max(1, address.port()));
    }

    private static Address listen(
            String description, Address address, BiFunction<String, Integer, CompletionStage<Integer>> server)
            throws IOException, InterruptedException {
        return new Address(address.host(), started(description, address, server.apply(address.host(), address.port())));
    }

    private String advertised(Address bound) {
        return config.listen()
                .advertise()
                .map(host -> new Address(host, bound.port()))
                .orElse(bound)
                .toString();
    }

    private static <T> T started(String description, Address address, CompletionStage<T> listening)
            throws IOException, InterruptedException {
        try {
            return listening.toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException fault) {
            throw new IOException(
                    "listen." + description + " " + address + " cannot be used: " + reason(fault.getCause()), fault);
        } catch (TimeoutException slow) {
            throw new IOException("listen." + description + " " + address + " did not open in time", slow);
        }
    }

    private static String reason(@Nullable Throwable cause) {
        return cause == null ? "unknown" : String.valueOf(cause.getMessage());
    }

    private NodePorts ports(Files files) {
        List<LoopPorts> shards = new ArrayList<>();
        loops.forEach(loop -> shards.add(new LoopPorts(loop, loop)));
        LoopPorts writing = new LoopPorts(
                writer, (delayMillis, task) -> loops.get(0).schedule(delayMillis, () -> writer.execute(task)));
        JvmMemory memory = JvmMemory.now();
        return new NodePorts(
                clock,
                randomness,
                files,
                shards,
                writing,
                background,
                cells,
                readers,
                adminWork,
                directory -> new MapDbRuns(files, directory),
                this::transport,
                NodeMetrics.of(metrics),
                NodeProcess::onFatal,
                sizes -> sizes.fittingMemory(memory.heapBytes(), memory.directBytes()),
                FeatureLevel.SUPPORTED,
                traces == null ? Spans.NONE : traces.spans());
    }

    private NodeTransport transport(ClusterSecret secret, Hello hello, HandshakePolicy policy) {
        List<ShardPorts> shards = new ArrayList<>();
        List<HostNames> names = new ArrayList<>();
        for (EventLoop loop : loops) {
            HostNames own = new HostNames(sockets.names(), clock, loop);
            names.add(own);
            shards.add(new ShardPorts(
                    loop,
                    loop,
                    own.network(wan == null ? sockets.network() : wan.network(sockets.network(), loop)),
                    new KryoCodec(),
                    randomness.fork("wire" + shards.size())));
        }
        Datagrams datagrams = wan == null ? sockets.datagrams() : wan.datagrams(sockets.datagrams(), loops.get(0));
        SystemRandomness challenges = new SystemRandomness();
        return new WireTransport(
                new io.gramme.node.cluster.transport.wire.NodePorts(
                        clock,
                        secret,
                        policy,
                        () -> ByteBuffer.allocate(16)
                                .putLong(challenges.nextLong())
                                .putLong(challenges.nextLong())
                                .array(),
                        metrics.transport(),
                        TransportConfig.DEFAULTS.withConnections(
                                Math.max(MIN_PEER_CONNECTIONS, perLoop(shares.peers())))),
                shards,
                names.get(Shards.CONTROL).datagrams(datagrams),
                hello);
    }

    /** Runs in the shutdown hook; the JVM waits for it. */
    private boolean stop(Node node, HttpServers servers) {
        LOG.info("{} is stopping: draining", config.node().name());
        CountDownLatch written = new CountDownLatch(1);
        boolean clean = false;
        try {
            node.drain();
            servers.shutdown(Duration.ofSeconds(5)).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            node.stop(written::countDown);
            clean = written.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            LOG.info(
                    clean ? "{} stopped cleanly" : "{} is stopping without marking its data directory clean",
                    config.node().name());
            sockets.close();
        } catch (InterruptedException | ExecutionException | TimeoutException late) {
            LOG.warn(
                    "{} is stopping without marking its data directory clean: {}",
                    config.node().name(),
                    late.toString());
        }
        return clean;
    }

    private void release() {
        try {
            if (traces != null) {
                traces.close();
            }
            readers.stop(Duration.ofSeconds(1));
            vertx.close().toCompletionStage().toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            for (ThreadExecutor each : List.of(writer, background, cells, adminWork)) {
                each.stop(Duration.ofSeconds(1));
            }
        } catch (InterruptedException | ExecutionException | TimeoutException late) {
            LOG.warn("{} could not stop all of its threads: {}", config.node().name(), late.toString());
        }
    }
}
