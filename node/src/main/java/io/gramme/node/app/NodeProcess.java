package io.gramme.node.app;

import com.codahale.metrics.MetricRegistry;
import io.gramme.common.pem.PemException;
import io.gramme.node.api.http.CertificateReloader;
import io.gramme.node.api.http.HttpAssembly;
import io.gramme.node.api.http.HttpServers;
import io.gramme.node.api.http.HttpTls;
import io.gramme.node.api.http.StartupParts;
import io.gramme.node.api.http.admin.OperatorRoutes;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.config.Address;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.isolation.ShardGuard;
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
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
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
    private static final int QUEUE_CAPACITY = 1 << 16;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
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
    private final ThreadExecutor adminExecutor = newThread("admin");
    private final AgreedClock clock = new AgreedClock(new SystemClock());
    private final Randomness randomness = new SystemRandomness().seeded();
    private final DropwizardMetrics metrics;
    private final JvmMemory jvm = JvmMemory.current();
    private final MemoryBudget memory;
    private final VertxSockets sockets;
    private @Nullable EmulatedWan wan;
    private final @Nullable SpanExporter traces;
    private OpenFiles.ConnectionLimits connectionLimits = OpenFiles.ConnectionLimits.NONE;
    private @Nullable CertificateReloader certificate;

    private NodeProcess(Loaded loaded) {
        this.loaded = loaded;
        this.writer = newThread("log-writer");
        this.background = newThread("background");
        this.cells = newThread("cells");
        this.config = loaded.config();
        int shards = config.node().shards().orElseGet(NodeProcess::defaultShardCount);
        this.readers = new ReaderPool(
                Math.min(MAX_READERS, READERS_PER_SHARD * shards),
                failure -> FatalStop.halt("a disk read threw an exception", failure));
        this.vertx = Vertx.vertx(new VertxOptions()
                .setPreferNativeTransport(true)
                .setEventLoopPoolSize(shards)
                // Vert.x serves nothing from the class path, and its cache would outlive a killed process.
                .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));
        vertx.exceptionHandler(NodeProcess::onHandlerFailure);
        for (int shard = 0; shard < shards; shard++) {
            Context context = ((VertxInternal) vertx).createEventLoopContext();
            contexts.add(context);
            loops.add(new EventLoop(
                    context, failure -> FatalStop.halt("an event loop task threw an exception", failure)));
        }
        this.metrics = new DropwizardMetrics(new MetricRegistry(), Version.TEXT, Version.COMMIT);
        this.memory = new MemoryBudget(
                new MemoryBudget.Size(jvm.heapBytes(), jvm.directBytes(), shards), clock, metrics.admission());
        this.traces = config.traces().isOn() ? new SpanExporter(config, metrics.traces(), loops.get(0)) : null;
        this.sockets = new VertxSockets(
                vertx,
                TransportConfig.DEFAULTS,
                metrics.transport(),
                config.listen().peer().host());
        if (config.cluster().secret().isPresent()) {
            sockets.prepareTls();
        }
    }

    private static void onHandlerFailure(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            FatalStop.halt("the memory for connections is exhausted; raise -XX:MaxDirectMemorySize", failure);
        }
        LOG.error("a connection's handler threw an exception", failure);
    }

    private static int defaultShardCount() {
        return Math.min(MAX_SHARDS, Integer.highestOneBit(Runtime.getRuntime().availableProcessors()));
    }

    private ThreadExecutor newThread(String name) {
        return new ThreadExecutor(
                name,
                QUEUE_CAPACITY,
                failure -> FatalStop.halt("a task on thread " + name + " threw an exception", failure));
    }

    /**
     * Runs a node until the process receives a stop signal.
     *
     * @param file the configuration file, if there is one
     * @throws IOException if the node cannot start; the message is for the operator
     */
    static void run(Loaded loaded, Optional<Path> file, Consumer<Running> onStarted)
            throws IOException, InterruptedException {
        // The event loops would keep a process alive whose start has failed.
        Thread.currentThread()
                .setUncaughtExceptionHandler((thread, failure) -> FatalStop.halt("the start failed", failure));
        loaded.warnings().forEach(warning -> LOG.warn(Logging.SETUP, "{}", warning));
        DataDirectoryWatch watch =
                new DataDirectoryWatch(Path.of(loaded.config().node().dataDir()));
        Running running = start(loaded, file, UnaryOperator.identity());
        CountDownLatch stopped = new CountDownLatch(1);
        Runtime.getRuntime()
                .addShutdownHook(new Thread(
                        () -> {
                            boolean clean = running.stop();
                            Logging.flush();
                            stopped.countDown();
                            if (clean) {
                                // Otherwise the JVM exits with 143, which supervisors treat as a failure.
                                Runtime.getRuntime().halt(0);
                            }
                        },
                        "stop"));
        onStarted.accept(running);
        while (!stopped.await(1, TimeUnit.SECONDS)) {
            watch.findLoss()
                    .ifPresent(lost -> FatalStop.halt(
                            "data files were deleted, replaced or unmounted; put them back, or replace this node",
                            new NoSuchFileException(lost.toString())));
        }
    }

    /**
     * Starts a node, which runs until it is stopped.
     *
     * @throws IOException if the node cannot start; the message is for the operator
     */
    static Running start(Loaded loaded) throws IOException, InterruptedException {
        return start(loaded, Optional.empty(), UnaryOperator.identity());
    }

    /** @param wrapFiles wraps the data directory, so that tests can delay its operations */
    static Running start(Loaded loaded, Optional<Path> file, UnaryOperator<Files> wrapFiles)
            throws IOException, InterruptedException {
        NodeProcess process = new NodeProcess(loaded);
        try {
            return process.open(MemberFile.of(loaded.config(), file), wrapFiles);
        } catch (IOException | RuntimeException fault) {
            process.release();
            throw fault;
        }
    }

    /** A running node. */
    final class Running {
        private final Node node;
        private final HttpAssembly assembly;
        private final HttpServers servers;
        private final Address data;
        private final Address admin;

        Running(Node node, HttpAssembly assembly, HttpServers servers, Address data, Address admin) {
            this.node = node;
            this.assembly = assembly;
            this.servers = servers;
            this.data = data;
            this.admin = admin;
        }

        Node node() {
            return node;
        }

        /** Runs a task on the control loop after a delay. */
        void schedule(long delayMillis, Runnable task) {
            loops.get(0).execute(() -> loops.get(0).schedule(delayMillis, task));
        }

        /** Checks the certificate files without waiting for the next periodic check. */
        void checkCertificate() {
            if (certificate != null) {
                background.execute(certificate::poll);
            }
        }

        /** Returns the paths of the admin port. */
        List<String> adminPaths() {
            return assembly.adminPaths();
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

    private Running open(Optional<MemberFile> memberFile, UnaryOperator<Files> wrapFiles)
            throws IOException, InterruptedException {
        Path directory = Path.of(config.node().dataDir());
        ObsoleteFiles.clear(directory);
        connectionLimits = OpenFiles.connectionLimits(directory, config.limits().connections());
        HttpAssembly.StaticServices staticServices = NodeHttpSource.services(
                config, perLoop(connectionLimits.clients()), metrics, clock, randomness.fork("http"));
        StartupParts parts = new StartupParts(staticServices, memory);
        HttpTls tls = new HttpTls(config.tls().mode());
        HttpServers servers = new HttpServers(vertx, contexts, parts, connectionLimits.admin(), tls);
        Address earlyAdmin = listenWhileOpening(servers, tls);
        wan = WanEmulationFile.open(config, loops.get(0), background::execute);
        Node node = Node.open(
                config,
                ports(wrapFiles.apply(new NioFiles(directory))),
                new RecoveryReporter(clock, parts::setProgress, LOG::info));
        WireTransport transport = (WireTransport) node.transport();
        transport.start();
        PeerAddress peer = Listening.await(
                "peer",
                config.listen().peer(),
                sockets.listen(
                        transport,
                        contexts,
                        peerAddress(config.listen().peer()),
                        config.listen().peer().port() == 0));
        HttpAssembly assembly = new HttpAssembly(source(node), staticServices);
        watchCertificate(tls, node);
        Listening.await(
                "admin",
                config.listen().admin(),
                CompletableFuture.runAsync(() -> parts.attach(assembly), loops.get(0)::execute));
        Address data = Listening.open("data", config.listen().data(), servers::listenData);
        Address admin = earlyAdmin != null
                ? earlyAdmin
                : Listening.open("admin", config.listen().admin(), servers::listenAdmin);
        FormerMembership former = memberFile.map(MemberFile::read).orElse(null);
        loops.get(0).execute(() -> memberFile.ifPresent(file -> file.follow(node, background::execute)));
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
        return new Running(node, assembly, servers, data, admin);
    }

    /**
     * Opens the admin port for health probes. Returns {@code null} if it cannot; the second attempt then reports the
     * fault, after the more helpful message that another process has locked the data directory.
     */
    private @Nullable Address listenWhileOpening(HttpServers servers, HttpTls tls) throws InterruptedException {
        try {
            if (config.tls().isOn()) {
                tls.install(TlsFiles.read(config.tls(), Main::readText, new ArrayList<>())
                        .orElseThrow(IOException::new));
            }
            return Listening.open("admin", config.listen().admin(), servers::listenAdmin);
        } catch (IOException | PemException | IllegalArgumentException e) {
            return null;
        }
    }

    /** Loads the certificate of the HTTP ports and starts watching its files. */
    private void watchCertificate(HttpTls tls, Node node) throws IOException {
        if (config.tls().isOn()) {
            CertificateReloader reloader = new CertificateReloader(
                    config.tls(),
                    config.listen().clientHost(),
                    tls,
                    new CertificateReloader.Ports(
                            Main::readText,
                            clock,
                            loops.get(0)::execute,
                            node.events(),
                            node.membership()::onCondition));
            reloader.loadInitial();
            metrics.certificate(reloader::secondsUntilExpiry);
            certificate = reloader;
            reloader(reloader);
        }
    }

    private void reloader(CertificateReloader reloader) {
        loops.get(0)
                .schedule(
                        CertificateReloader.POLL_MILLIS,
                        () -> background.execute(() -> {
                            reloader.poll();
                            reloader(reloader);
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
        OperatorRoutes.Settings effectiveSettings = new OperatorRoutes.Settings(
                loaded.settings(), loaded.parsed(), Logging::setLevel, Logging::recentLines, Logging::setupWarnings);
        NodeHttpSource source = new NodeHttpSource(node, snapshots, effectiveSettings);
        metrics.setClusterHealthSource(source::healthSample);
        return source;
    }

    /** A peer address cannot have port 0. The sockets ignore the substitute when they choose a free port. */
    private static PeerAddress peerAddress(Address address) {
        return new PeerAddress(address.host(), Math.max(1, address.port()));
    }

    private String advertised(Address bound) {
        return config.listen()
                .advertise()
                .map(host -> new Address(host, bound.port()))
                .orElse(bound)
                .toString();
    }

    private NodePorts ports(Files files) {
        List<LoopPorts> shards = new ArrayList<>();
        loops.forEach(loop -> shards.add(new LoopPorts(loop, loop)));
        LoopPorts writerPorts = new LoopPorts(
                writer, (delayMillis, task) -> loops.get(0).schedule(delayMillis, () -> writer.execute(task)));
        NodeMetrics recorders = NodeMetrics.of(metrics);
        return new NodePorts(
                clock,
                randomness,
                files,
                shards,
                writerPorts,
                background,
                cells,
                readers,
                adminExecutor,
                (directory, masksEntries) -> new MapDbRuns(files, directory, masksEntries),
                this::transport,
                recorders,
                FatalStop::halt,
                sizes -> sizes.scaledToMemory(jvm.heapBytes(), jvm.directBytes()),
                memory,
                FeatureLevel.SUPPORTED,
                traces == null ? SpanSink.NONE : traces.spans(),
                ShardGuard.Probe.NONE,
                jvm.maxRecordBytes());
    }

    private NodeTransport transport(ClusterSecret secret, Hello hello, HandshakePolicy policy) {
        List<ShardPorts> shards = new ArrayList<>();
        List<HostNameResolver> resolvers = new ArrayList<>();
        for (EventLoop loop : loops) {
            HostNameResolver resolver = new HostNameResolver(sockets.nameLookup(), clock, loop);
            resolvers.add(resolver);
            shards.add(new ShardPorts(
                    loop,
                    loop,
                    resolver.network(wan == null ? sockets.network() : wan.network(sockets.network(), loop)),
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
                                Math.max(MIN_PEER_CONNECTIONS, perLoop(connectionLimits.peers()))),
                        memory),
                shards,
                resolvers.get(Shards.CONTROL).datagrams(datagrams),
                hello);
    }

    /** Runs in the shutdown hook; the JVM waits for it. */
    private boolean stop(Node node, HttpServers servers) {
        LOG.info("{} is stopping: draining", config.node().name());
        CountDownLatch stopped = new CountDownLatch(1);
        boolean clean = false;
        try {
            node.drain();
            servers.shutdown(Duration.ofSeconds(5)).toCompletableFuture().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            node.stop(stopped::countDown);
            clean = stopped.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            LOG.info(
                    clean ? "{} stopped cleanly" : "{} is stopping without marking its data directory clean",
                    config.node().name());
            sockets.close();
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            LOG.warn(
                    "{} is stopping without marking its data directory clean: {}",
                    config.node().name(),
                    e.toString());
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
            for (ThreadExecutor executor : List.of(writer, background, cells, adminExecutor)) {
                executor.stop(Duration.ofSeconds(1));
            }
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            LOG.warn("{} could not stop all of its threads: {}", config.node().name(), e.toString());
        }
    }
}
