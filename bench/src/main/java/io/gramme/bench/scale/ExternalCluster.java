package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The three nodes of Cassandra or etcd, which the script {@code bench/NAME/cluster} starts. They are killed and their
 * data is deleted when this is closed or the JVM exits. The downloaded jars stay for the next run.
 */
final class ExternalCluster implements AutoCloseable {
    private static final Path WORK_DIRECTORY =
            Path.of(System.getProperty("gramme.bench.work")).toAbsolutePath();
    private static final int BASE_PORT = Integer.getInteger("gramme.bench.port");
    /** Includes a replacement. */
    private static final int NODES = 4;

    /** The first node's port for clients. */
    final int port;

    private final Path sourceDirectory;
    private final Path directory;
    private final List<String> variables = new ArrayList<>();

    private ExternalCluster(String name, int port) {
        this.port = port;
        this.sourceDirectory = Path.of(System.getProperty("gramme.root"), "bench", name);
        this.directory = WORK_DIRECTORY.resolve(name);
    }

    /** @param commitLogSync {@code periodic}, or {@code batch} for an fsync before each acknowledgement */
    static ExternalCluster startCassandra(String commitLogSync, String heap) throws IOException, InterruptedException {
        return startCassandra(commitLogSync, heap, Map.of());
    }

    /** @param environment further variables for the nodes */
    static ExternalCluster startCassandra(String commitLogSync, String heap, Map<String, String> environment)
            throws IOException, InterruptedException {
        ExternalCluster cluster = new ExternalCluster("cassandra", BASE_PORT + 331);
        environment.forEach((name, value) -> cluster.variables.add(name + "=" + value));
        return cluster.start(cluster.directory.toString(), Integer.toString(cluster.port), commitLogSync, heap);
    }

    /** @param toolsDirectory the directory that contains etcd, or an empty string to search the PATH */
    static ExternalCluster startEtcd(String toolsDirectory) throws IOException, InterruptedException {
        return etcd().start(toolsDirectory);
    }

    /** Throws, with instructions, if etcd is not installed. */
    static String etcdVersion(String toolsDirectory) throws InterruptedException {
        try {
            return etcd().runScript("version", toolsDirectory);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static ExternalCluster etcd() {
        return new ExternalCluster("etcd", BASE_PORT + 311);
    }

    private ExternalCluster start(String... arguments) throws IOException, InterruptedException {
        // The process ids that an aborted run left behind may belong to other programs by now.
        deleteNodes();
        Runtime.getRuntime().addShutdownHook(new Thread(this::close, "stop-" + directory.getFileName()));
        runScript("start", arguments);
        return this;
    }

    String runScript(String subcommand, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("env", "WORK=" + WORK_DIRECTORY, "PORT=" + BASE_PORT));
        command.addAll(variables);
        command.addAll(List.of(sourceDirectory.resolve("cluster").toString(), subcommand));
        command.addAll(List.of(arguments));
        return NodeUsage.run(command.toArray(String[]::new));
    }

    /** Runs a subcommand that takes the directory and the port. */
    void runOnDirectory(String subcommand) throws IOException, InterruptedException {
        runScript(subcommand, directory.toString(), Integer.toString(port));
    }

    private Path node(int number) {
        return directory.resolve("n" + number);
    }

    private IntStream runningNodes() {
        return IntStream.rangeClosed(1, NODES)
                .filter(number -> Files.exists(node(number).resolve("pid")));
    }

    List<Long> pids() {
        return runningNodes().mapToObj(this::pid).toList();
    }

    private long pid(int number) {
        try {
            return Long.parseLong(Files.readString(node(number).resolve("pid")).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills node 1, 2 or 3 ({@code kill -9}). */
    void kill(int number) {
        ProcessHandle.of(pid(number)).ifPresent(ProcessHandle::destroyForcibly);
        node(number).resolve("pid").toFile().delete();
    }

    /**
     * Compiles a binding, and loads it with the driver's own versions of Netty and its other libraries.
     *
     * @param binding a class that implements {@code api}, and whose constructor takes {@link #port}
     */
    <T> T connect(Class<T> api, String binding) throws IOException, InterruptedException, ReflectiveOperationException {
        return connect(api, api, binding);
    }

    /** Like {@link #connect(Class, String)}, for an interface that is nested in the one that the binding may use. */
    <T> T connect(Class<?> outer, Class<T> api, String binding)
            throws IOException, InterruptedException, ReflectiveOperationException {
        List<URL> classPath = new ArrayList<>(List.of(compile(binding).toUri().toURL()));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory.resolve("driver"))) {
            for (Path jar : jars) {
                classPath.add(jar.toUri().toURL());
            }
        }
        ClassLoader apiOnlyLoader = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.startsWith(outer.getName()) ? Class.forName(name) : super.findClass(name);
            }
        };
        ClassLoader loader = new URLClassLoader(classPath.toArray(URL[]::new), apiOnlyLoader);
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return loader.loadClass(binding)
                    .asSubclass(api)
                    .getConstructor(int.class)
                    .newInstance(port);
        } finally {
            Thread.currentThread().setContextClassLoader(previous);
        }
    }

    private Path compile(String binding) throws IOException, InterruptedException {
        Path classes = Files.createDirectories(directory.resolve("binding"));
        NodeUsage.run(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                directory + "/driver/*" + File.pathSeparator + System.getProperty("java.class.path"),
                sourceDirectory.resolve(binding + ".java").toString());
        return classes;
    }

    @Override
    public synchronized void close() {
        runningNodes().forEach(this::kill);
        deleteNodes();
    }

    private void deleteNodes() {
        IntStream.rangeClosed(1, NODES).mapToObj(this::node).forEach(node -> delete(node.toFile()));
    }

    /** Uses {@link File}, which ignores files that a dying process still creates or deletes. */
    private static void delete(File file) {
        Stream.ofNullable(file.listFiles()).flatMap(Stream::of).forEach(ExternalCluster::delete);
        file.delete();
    }
}
