package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The three Cassandra nodes of {@code bench/cassandra/cluster}. They stop when this JVM exits. */
final class CassandraCluster {
    private static final Path SOURCES = Path.of(System.getProperty("gramme.root"), "bench/cassandra");
    private static final String BINDING = "CassandraTimelines";

    private final Path directory;

    private CassandraCluster(Path directory) {
        this.directory = directory;
    }

    /** @param directory holds the nodes' data, and keeps the downloaded jars for the next run */
    static CassandraCluster start(Path directory) throws IOException, InterruptedException {
        CassandraCluster cluster = new CassandraCluster(directory.toAbsolutePath());
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::stop, "stop-cassandra"));
        cluster.script("start");
        return cluster;
    }

    private void script(String verb) throws IOException, InterruptedException {
        NodeUsage.run(SOURCES.resolve("cluster").toString(), verb, directory.toString());
    }

    private void stop() {
        try {
            script("stop");
        } catch (IOException | InterruptedException fault) {
            System.err.println("cannot stop Cassandra; its process ids are in " + directory + "/n*/pid: " + fault);
        }
    }

    List<Long> pids() throws IOException {
        List<Long> pids = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            pids.add(Long.valueOf(
                    Files.readString(directory.resolve(node).resolve("pid")).strip()));
        }
        return pids;
    }

    /** Compiles the binding, and loads it with the driver's own versions of Netty and its other libraries. */
    Timelines connect() throws IOException, InterruptedException, ReflectiveOperationException {
        Path classes = Files.createDirectories(directory.resolve("binding"));
        NodeUsage.run(
                Path.of(System.getProperty("java.home"), "bin", "javac").toString(),
                "-proc:none",
                "-d",
                classes.toString(),
                "-cp",
                directory + "/driver/*" + File.pathSeparator + System.getProperty("java.class.path"),
                SOURCES.resolve(BINDING + ".java").toString());
        List<URL> classPath = new ArrayList<>(List.of(classes.toUri().toURL()));
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(directory.resolve("driver"))) {
            for (Path jar : jars) {
                classPath.add(jar.toUri().toURL());
            }
        }
        ClassLoader onlyTimelines = new ClassLoader(ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> findClass(String name) throws ClassNotFoundException {
                return name.startsWith(Timelines.class.getName()) ? Class.forName(name) : super.findClass(name);
            }
        };
        return new URLClassLoader(classPath.toArray(URL[]::new), onlyTimelines)
                .loadClass(BINDING)
                .asSubclass(Timelines.class)
                .getConstructor()
                .newInstance();
    }
}
