package io.gramme.cli.local;

import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.LocalClusterFile;
import io.gramme.cli.api.Member;
import io.gramme.cli.api.Membership;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.StrongSupport;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;

/**
 * A cluster of node processes on this machine. Its directory holds {@code cluster.properties} and one subdirectory per
 * node.
 */
public final class LocalCluster {
    /** The readiness condition that a drained node reports. */
    private static final String DRAINED_CONDITION = "gramme node undrain";

    /**
     * A small heap and the serial collector, because several nodes share this machine. With a smaller initial heap, a
     * node under load would stop for a full collection every few seconds.
     */
    private static final String JVM_OPTIONS =
            "-Xms256m -Xmx512m -XX:MetaspaceSize=64m -XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError";

    /**
     * Marks a new cluster until strong keys are enabled, which needs running nodes and may therefore be interrupted.
     */
    private static final String ENABLE_STRONG_PROPERTY = "enableStrongKeys";

    private final Path directory;
    private final int initialMembers;
    private final List<LocalNode> nodes;

    /** @param initialMembers the number of initial members; the remaining nodes were added later */
    private LocalCluster(Path directory, int count, int initialMembers, int basePort) {
        this.directory = directory.toAbsolutePath().normalize();
        this.initialMembers = initialMembers;
        List<LocalNode> created = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            created.add(new LocalNode(i, this.directory.resolve("n" + i), LocalClusterFile.dataPort(basePort, i)));
        }
        this.nodes = List.copyOf(created);
    }

    /** Reads the cluster's properties file, if the directory has one. */
    static Optional<Properties> readProperties(Path directory) {
        return CliDirectory.read(directory.resolve(LocalClusterFile.FILE_NAME));
    }

    /** Opens the cluster in a directory, if there is one. */
    public static Optional<LocalCluster> open(Path directory) {
        return LocalClusterFile.read(directory)
                .map(file -> new LocalCluster(directory, file.nodeCount(), file.initialMembers(), file.basePort()));
    }

    /** Creates the directories and configuration files, without starting any node. */
    public static LocalCluster create(Path directory, int count, int basePort) throws IOException {
        return create(directory, count, List.of(), basePort);
    }

    /** @param regions the regions, which get equal numbers of consecutive nodes; empty for a cluster without any */
    static LocalCluster create(Path directory, int count, List<String> regions, int basePort) throws IOException {
        LocalCluster cluster = new LocalCluster(directory, count, count, basePort);
        Files.deleteIfExists(directory.resolve(LocalRegions.FILE_NAME));
        LocalRegions wan = LocalRegions.of(directory);
        int nodesPerRegion = count / Math.max(1, regions.size());
        for (LocalNode node : cluster.nodes) {
            String region = regions.isEmpty() ? "" : regions.get((node.number() - 1) / nodesPerRegion);
            LocalNodeFile.create(
                    node,
                    cluster.nodes,
                    Math.min(3, nodesPerRegion),
                    LocalNodeFile.entry("region", region),
                    !regions.isEmpty());
            if (!regions.isEmpty()) {
                wan.assign(node, region);
            }
        }
        Properties properties = new Properties();
        properties.setProperty("replicas", Integer.toString(Math.min(3, nodesPerRegion)));
        properties.setProperty("nodes", Integer.toString(count));
        properties.setProperty("basePort", Integer.toString(basePort));
        properties.setProperty(ENABLE_STRONG_PROPERTY, "true");
        save(directory, properties);
        return cluster;
    }

    private static void save(Path directory, Properties properties) {
        CliDirectory.write(
                directory.resolve(LocalClusterFile.FILE_NAME),
                properties,
                "A local Gramme cluster: gramme local status|stop|start|down --dir .");
    }

    /** Adds the directory and configuration file of one more node, in a region or none, without starting it. */
    static LocalCluster addNode(Path directory, LocalCluster existing, String region, String replaceAfter)
            throws IOException {
        Properties properties = readProperties(directory).orElseGet(Properties::new);
        int count = existing.nodes.size() + 1;
        int basePort = Integer.parseInt(properties.getProperty("basePort"));
        String replicas = properties.getProperty("replicas", Integer.toString(Math.min(3, existing.initialMembers)));
        int usedPort = LocalPorts.firstUsedPort(LocalClusterFile.dataPort(basePort, count), 1);
        if (usedPort != 0) {
            throw new CommandFailure(ExitCodes.ERROR, "port " + usedPort + ", which the new node needs, is in use");
        }
        LocalCluster expanded = new LocalCluster(existing.directory, count, existing.initialMembers, basePort);
        LocalNode added = expanded.nodes.get(count - 1);
        LocalRegions wan = LocalRegions.of(directory);
        String settings = LocalNodeFile.entry("region", region) + LocalNodeFile.entry("replaceAfter", replaceAfter);
        LocalNodeFile.create(added, existing.nodes, Integer.parseInt(replicas), settings, !wan.isEmpty());
        if (!wan.isEmpty()) {
            wan.assign(added, region);
        }
        properties.setProperty("nodes", Integer.toString(count));
        properties.setProperty("founders", Integer.toString(existing.initialMembers));
        properties.setProperty("replicas", replicas);
        save(directory, properties);
        return expanded;
    }

    public Path directory() {
        return directory;
    }

    public List<LocalNode> nodes() {
        return nodes;
    }

    List<LocalNode> runningNodes() {
        return nodes.stream().filter(node -> node.process().isPresent()).toList();
    }

    /** Finds a node by number or name, such as {@code 2} or {@code n2}. */
    LocalNode node(String name) {
        String nodeName = name.startsWith("n") ? name : "n" + name;
        return nodes.stream()
                .filter(node -> node.name().equals(nodeName))
                .findFirst()
                .orElseThrow(() ->
                        CommandFailure.usage("there is no node " + name + "; the nodes are n1 to n" + nodes.size()));
    }

    /** Starts a node's process in its own session, so that Ctrl-C in this terminal does not stop it. */
    void start(LocalNode node) throws IOException {
        int usedPort = LocalPorts.firstUsedPort(node.dataPort(), 1);
        if (usedPort != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "port " + usedPort + ", which " + node.name() + " needs, is in use",
                    "stop the process that listens there; it may be the cluster that " + directory
                            + " was copied from");
        }
        LocalNodeFile.updateDataDir(node);
        // A laptop's disk is often more than 90 % full, with many gigabytes free.
        node.managedDirectory().start(Map.of("GRAMME_NODE_OPTS", JVM_OPTIONS, "GRAMME_STORAGE_MAX_HEADROOM", "1GiB"));
    }

    /** Stops a node gracefully, or with {@code kill -9} if {@code kill}, and waits for the process to exit. */
    public void stop(LocalNode node, boolean kill) throws IOException {
        if (!node.managedDirectory().stop(node.name(), kill) && isLocked(node)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    node.name() + " is running in a process that the CLI did not start",
                    "stop it where it was started");
        }
    }

    /** Finds a node that the list of processes does not show: without {@code /proc}, or in another container. */
    private static boolean isLocked(LocalNode node) throws IOException {
        try (FileChannel file = FileChannel.open(node.directory().resolve("data/meta/LOCK"))) {
            return file.tryLock(0, Long.MAX_VALUE, true) == null;
        } catch (NoSuchFileException neverStarted) {
            return false;
        } catch (OverlappingFileLockException lockedInThisProcess) {
            return true;
        }
    }

    /**
     * Waits until all running nodes are ready and consider each other alive, unless a cut separates them.
     *
     * @param credentials for nodes that require authentication
     * @throws CommandFailure on timeout, or if a process exits, in which case the message includes the end of its log
     */
    void awaitReady(Duration timeout, Credentials credentials) {
        NodeHttp http = new NodeHttp(Duration.ofSeconds(1), credentials);
        List<LocalNode> started = runningNodes();
        Deque<LocalNode> waiting = new ArrayDeque<>(started);
        Await.until(
                "the nodes are not ready",
                ExitCodes.UNAVAILABLE,
                timeout,
                () -> firstUnmetCondition(http, waiting, started));
    }

    /** Enables strong keys if the cluster is new. Older clusters stay as they are, because the change is permanent. */
    void enableStrongKeysIfNew(NodeHttp http) {
        Properties properties = readProperties(directory).orElseGet(Properties::new);
        if (properties.remove(ENABLE_STRONG_PROPERTY) != null) {
            URI admin = nodes.get(0).adminUri();
            StrongSupport.enable(new AdminClient(http, admin, List.of(admin)));
            save(directory, properties);
        }
    }

    /** Fails with the end of a node's log if its process has exited. */
    static void requireRunning(List<LocalNode> expected) {
        for (LocalNode node : expected) {
            if (node.process().isEmpty()) {
                throw node.managedDirectory().startupFailure(node.name());
            }
        }
    }

    /** Returns the first unmet condition. Ready nodes are removed from the queue and not polled again. */
    private String firstUnmetCondition(NodeHttp http, Deque<LocalNode> waiting, List<LocalNode> started) {
        requireRunning(started);
        LocalRegions wan = LocalRegions.of(directory);
        while (!waiting.isEmpty()) {
            LocalNode node = waiting.element();
            String condition = unmetCondition(
                    http,
                    node,
                    started.stream().filter(other -> wan.canReach(node, other)).toList());
            if (!condition.isEmpty()) {
                return condition;
            }
            waiting.remove();
        }
        return "";
    }

    private static String unmetCondition(NodeHttp http, LocalNode node, List<LocalNode> peers) {
        try {
            CliResponse readiness = http.send(node.adminUri(), CliRequest.get("/health/ready"));
            String waitingFor = readiness.isSuccess() ? "" : AdminClient.describeUnmetConditions(readiness);
            if (AdminClient.isOutOfService(readiness)) {
                return "";
            }
            // A drained node is intentionally not ready, so do not wait for it.
            if (!waitingFor.isEmpty() && !waitingFor.equals(DRAINED_CONDITION)) {
                return node.name() + " is waiting for: " + waitingFor;
            }
            Membership membership = Membership.of(http.send(node.adminUri(), CliRequest.get(Membership.ROUTE))
                    .orFail()
                    .json());
            for (LocalNode other : peers) {
                if (!isAlive(membership, other.name())) {
                    return node.name() + " does not see " + other.name() + " yet";
                }
            }
            return "";
        } catch (CommandFailure failure) {
            if (failure.exitCode() == ExitCodes.AUTH) {
                throw failure;
            }
            return node.name() + " does not respond";
        }
    }

    /** A node that has not joined the ring is listed only while it is alive. */
    private static boolean isAlive(Membership membership, String name) {
        for (Member unjoined : membership.unjoined()) {
            // A node with an empty disk has a suffix until it replaces the member of its name.
            if (unjoined.name().split("~", -1)[0].equals(name)) {
                return true;
            }
        }
        return membership.members().stream().anyMatch(member -> member.name().equals(name) && member.isAlive());
    }

    /** Kills all running nodes without waiting; used when the CLI exits. */
    public void killAll() {
        nodes.forEach(node -> node.process().ifPresent(ProcessHandle::destroyForcibly));
    }

    /** Deletes the cluster's files. Removes the directory only if it is then empty: {@code --dir} may name any. */
    public void deleteFiles() throws IOException {
        for (LocalNode node : nodes) {
            deleteRecursively(node.directory());
        }
        Files.deleteIfExists(directory.resolve(LocalClusterFile.FILE_NAME));
        Files.deleteIfExists(directory.resolve(LocalRegions.FILE_NAME));
        try {
            Files.deleteIfExists(directory);
        } catch (DirectoryNotEmptyException hasOtherFiles) {
            // The directory contains other files, so keep it.
        }
    }

    private static void deleteRecursively(Path dir) throws IOException {
        List<Path> paths;
        try (Stream<Path> stream = Files.walk(dir)) {
            paths = stream.sorted(Comparator.reverseOrder()).toList();
        } catch (NoSuchFileException absent) {
            return;
        }
        for (Path path : paths) {
            Files.deleteIfExists(path);
        }
    }
}
