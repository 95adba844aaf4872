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
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.runtime.nio.SystemRandomness;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.cluster.clocks.AgreedClock;
import io.gramme.node.cluster.topology.BootstrapGuard.FormerMembership;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.WireTransport;
import io.gramme.node.replication.snapshot.Snapshots;
import io.gramme.node.store.storage.mapdb.MapDbRuns;
import io.gramme.ring.Addresses;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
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
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final Loaded loaded;
    private final GrammeConfig config;
    private final NodeThreads threads;
    private final AgreedClock clock = new AgreedClock(new SystemClock());
    private final Randomness randomness = new SystemRandomness().seeded();
    private final DropwizardMetrics metrics;
    private final JvmMemory jvm = JvmMemory.current();
    private final MemoryBudget memory;
    private final PeerNetwork peers;
    private final @Nullable SpanExporter traces;
    private @Nullable CertificateReloader certificate;

    private NodeProcess(Loaded loaded) {
        this.loaded = loaded;
        this.config = loaded.config();
        this.threads = new NodeThreads(config);
        this.metrics = new DropwizardMetrics(new MetricRegistry(), Version.TEXT, Version.COMMIT);
        this.memory = new MemoryBudget(
                new MemoryBudget.Size(jvm.heapBytes(), jvm.directBytes(), threads.loops.size()),
                clock,
                metrics.admission());
        this.traces = config.traces().isOn() ? new SpanExporter(config, metrics.traces(), threads.control()) : null;
        this.peers = new PeerNetwork(config, threads, metrics);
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
            threads.control().execute(() -> threads.control().schedule(delayMillis, task));
        }

        /** Checks the certificate files without waiting for the next periodic check. */
        void checkCertificate() {
            if (certificate != null) {
                threads.background.execute(certificate::poll);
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
        OpenFiles.ConnectionLimits connectionLimits =
                OpenFiles.connectionLimits(directory, config.limits().connections());
        HttpAssembly.StaticServices staticServices = NodeHttpSource.services(
                config, threads.perLoop(connectionLimits.clients()), metrics, clock, randomness.fork("http"));
        StartupParts parts = new StartupParts(staticServices, memory);
        HttpTls tls = new HttpTls(config.tls().mode());
        HttpServers servers = new HttpServers(threads.vertx, threads.contexts, parts, connectionLimits.admin(), tls);
        Address earlyAdmin = listenWhileOpening(servers, tls);
        NodeTransportFactory transport = peers.open(connectionLimits.peers(), clock, randomness, memory);
        Node node = Node.open(
                config,
                ports(wrapFiles.apply(new NioFiles(directory)), transport),
                new RecoveryReporter(clock, parts::setProgress, LOG::info));
        PeerAddress peer = peers.listen((WireTransport) node.transport());
        HttpAssembly assembly = new HttpAssembly(source(node), staticServices);
        watchCertificate(tls, node);
        Listening.await(
                "admin",
                config.listen().admin(),
                CompletableFuture.runAsync(() -> parts.attach(assembly), threads.control()::execute));
        Address data = Listening.open("data", config.listen().data(), servers::listenData);
        Address admin = earlyAdmin != null
                ? earlyAdmin
                : Listening.open("admin", config.listen().admin(), servers::listenAdmin);
        FormerMembership former = memberFile.map(MemberFile::read).orElse(null);
        threads.control().execute(() -> memberFile.ifPresent(file -> file.follow(node, threads.background::execute)));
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
                threads.loops.size());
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
                            threads.control()::execute,
                            node.events(),
                            node.membership()::onCondition));
            reloader.loadInitial();
            metrics.certificate(reloader::secondsUntilExpiry);
            certificate = reloader;
            reloader(reloader);
        }
    }

    private void reloader(CertificateReloader reloader) {
        threads.control()
                .schedule(
                        CertificateReloader.POLL_MILLIS,
                        () -> threads.background.execute(() -> {
                            reloader.poll();
                            reloader(reloader);
                        }));
    }

    private NodeHttpSource source(Node node) {
        Snapshots snapshots = new Snapshots(
                new Snapshots.Ports(
                        node::engine, node.tasks(), node.membership(), node.control(), threads.background, clock),
                Path.of(config.node().dataDir()),
                SnapshotCells.ALL);
        OperatorRoutes.Settings effectiveSettings = new OperatorRoutes.Settings(
                loaded.settings(), loaded.parsed(), Logging::setLevel, Logging::recentLines, Logging::setupWarnings);
        NodeHttpSource source = new NodeHttpSource(node, snapshots, effectiveSettings);
        metrics.setClusterHealthSource(source::healthSample);
        return source;
    }

    private String advertised(Address bound) {
        return config.listen()
                .advertise()
                .map(host -> new Address(host, bound.port()))
                .orElse(bound)
                .toString();
    }

    private NodePorts ports(Files files, NodeTransportFactory transport) {
        List<LoopPorts> shards = new ArrayList<>();
        threads.loops.forEach(loop -> shards.add(new LoopPorts(loop, loop)));
        LoopPorts writerPorts = new LoopPorts(
                threads.writer,
                (delayMillis, task) -> threads.control().schedule(delayMillis, () -> threads.writer.execute(task)));
        NodeMetrics recorders = NodeMetrics.of(metrics);
        return new NodePorts(
                clock,
                randomness,
                files,
                shards,
                writerPorts,
                threads.background,
                threads.cells,
                threads.readers,
                threads.admin,
                (directory, masksEntries) -> new MapDbRuns(files, directory, masksEntries),
                transport,
                recorders,
                FatalStop::halt,
                sizes -> sizes.scaledToMemory(jvm.heapBytes(), jvm.directBytes()),
                memory,
                FeatureLevel.SUPPORTED,
                traces == null ? SpanSink.NONE : traces.spans(),
                ShardGuard.Probe.NONE,
                jvm.maxRecordBytes());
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
            peers.close();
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
            threads.stop(TIMEOUT);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            LOG.warn("{} could not stop all of its threads: {}", config.node().name(), e.toString());
        }
    }
}
