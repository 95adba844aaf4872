package io.gramme.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link RealCluster}: a directory, three ports, and a process that can be killed, paused and restarted.
 * Methods that start or stop the process do not wait for other nodes to notice. Thread-safe.
 */
public final class RealNode {
    private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(30);

    private final int number;
    private final Path directory;
    private final FreePorts ports;
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<String, String> environment = new TreeMap<>();
    private final List<String> jvmOptions;
    private @Nullable Path distribution;
    private @Nullable Process process;

    /** @param jvmOptions the JVM options */
    RealNode(int number, Path directory, FreePorts ports, Map<String, String> settings, List<String> jvmOptions) {
        this.number = number;
        this.directory = directory;
        this.ports = ports;
        this.jvmOptions = List.copyOf(jvmOptions);
        this.settings.putAll(settings);
    }

    /** Returns the node's number, starting at 1. */
    public int number() {
        return number;
    }

    public String name() {
        return setting("node.name");
    }

    /** Returns the address for client requests. */
    public URI data() {
        return URI.create("http://" + setting("listen.data"));
    }

    /** Returns the address for health checks, metrics and administration. */
    public URI admin() {
        return URI.create("http://" + setting("listen.admin"));
    }

    /** Returns the host and port (TCP and UDP) for traffic between nodes. */
    public String peer() {
        return setting("listen.peer");
    }

    /** Returns the data directory. */
    public Path dataDirectory() {
        return Path.of(setting("node.dataDir"));
    }

    /** Returns the log file, to which every start of the node appends. */
    public Path log() {
        return directory.resolve("node.log");
    }

    /** Returns the last lines of the log, or an empty list if there is no log. */
    public List<String> lastLines(int count) {
        try {
            List<String> lines = new String(Files.readAllBytes(log()), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return lines.subList(Math.max(0, lines.size() - count), lines.size());
        } catch (IOException e) {
            return List.of();
        }
    }

    private synchronized String setting(String key) {
        String value = settings.get(key);
        if (value == null) {
            throw new IllegalArgumentException(key + " is not set for this node");
        }
        return value;
    }

    /** Changes a setting, such as {@code listen.peer}. Takes effect at the next start. */
    public synchronized RealNode set(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Removes a setting. Takes effect at the next start. */
    public synchronized RealNode unset(String key) {
        settings.remove(key);
        return this;
    }

    /**
     * Runs an unpacked distribution instead of the test's classes. Takes effect at the next start.
     *
     * @param home the directory that contains {@code bin} and {@code lib}
     */
    public synchronized RealNode release(Path home) {
        distribution = home;
        return this;
    }

    /** Sets an environment variable of the node's process. Takes effect at the next start. */
    public synchronized RealNode environment(String name, String value) {
        environment.put(name, value);
        return this;
    }

    /** Moves the node to three other free ports. Takes effect at the next start. */
    public synchronized RealNode moveToOtherPorts() {
        for (String listener : List.of("listen.data", "listen.admin", "listen.peer")) {
            settings.put(listener, "127.0.0.1:" + ports.allocate());
        }
        return this;
    }

    synchronized Map<String, String> settings() {
        return new TreeMap<>(settings);
    }

    List<String> jvmOptions() {
        return jvmOptions;
    }

    /** Returns whether the process is alive. A paused process is alive. */
    public synchronized boolean isRunning() {
        return process != null && process.isAlive();
    }

    /**
     * Returns the id of the node's process.
     *
     * @throws IllegalStateException if the node is not running
     */
    public synchronized long pid() {
        Process running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException(name() + " is not running");
        }
        return running.pid();
    }

    /** Starts the process unless it is already running. */
    public synchronized RealNode start() {
        if (isRunning()) {
            return this;
        }
        ProcessBuilder builder = new ProcessBuilder(command())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        // The test's GRAMME_ variables are not meant for the node, which rejects unknown settings.
        builder.environment().keySet().removeIf(key -> key.startsWith("GRAMME_"));
        builder.environment().putAll(environment);
        if (distribution != null) {
            builder.environment().put("GRAMME_NODE_OPTS", String.join(" ", jvmOptions));
        } else if (!settings.containsKey("storage.maxHeadroom")) {
            // A laptop's disk is often more than 90 % full. The distribution of an older release lacks this setting.
            builder.environment().putIfAbsent("GRAMME_STORAGE_MAX_HEADROOM", "1GiB");
        }
        try {
            Files.writeString(configFile(), NodeYaml.render(settings));
            process = builder.start();
        } catch (IOException failure) {
            throw new UncheckedIOException("the process of " + name() + " cannot be started", failure);
        }
        return this;
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        if (distribution == null) {
            command.add(javaExecutable());
            // As the launcher does. These options also determine how Netty allocates direct memory.
            command.addAll(List.of("--enable-native-access=ALL-UNNAMED", "-Dsun.misc.unsafe.memory.access=allow"));
            command.addAll(jvmOptions);
            command.addAll(
                    List.of("-cp", ClassPath.ofNode(directory.resolveSibling("lib")), WatchedNode.class.getName()));
        } else {
            command.add(distribution.resolve("bin/gramme").toString());
        }
        command.addAll(List.of("server", "-c", configFile().toString()));
        return command;
    }

    private Path configFile() {
        return directory.resolve("gramme.yaml");
    }

    private static String javaExecutable() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Kills the process ({@code kill -9}) and waits for it to exit. */
    public synchronized void kill() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            awaitTermination(running);
        }
    }

    /** Sends {@code kill -9} without waiting for the process to exit. */
    synchronized void sendKill() {
        if (process != null) {
            process.destroyForcibly();
        }
    }

    /** Stops the node gracefully (SIGTERM): it drains, flushes its data and marks its directory clean. */
    public synchronized void stop() {
        Process running = process;
        if (running != null && running.isAlive()) {
            // Process.destroy() would also close the node's standard input, which makes it halt.
            running.toHandle().destroy();
            awaitTermination(running);
        }
    }

    /** Pauses the process (SIGSTOP) and waits until it has stopped. The kernel still accepts connections for it. */
    public void pause() {
        Path taskDirectory = Path.of("/proc", Long.toString(signal("-STOP")), "task");
        Await.until(
                name() + " did not pause",
                SIGNAL_TIMEOUT,
                () -> isPaused(taskDirectory) ? "" : "a thread is still running");
    }

    /** Whether all threads have stopped, which happens one by one. Assumed true if there is no /proc. */
    private static boolean isPaused(Path taskDirectory) {
        try (Stream<Path> threads = Files.list(taskDirectory)) {
            for (Path thread : threads.toList()) {
                String stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
                if (stat.charAt(stat.lastIndexOf(')') + 2) != 'T') {
                    return false;
                }
            }
            return true;
        } catch (NoSuchFileException e) {
            return !Files.exists(taskDirectory);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Resumes the process after {@link #pause()} (SIGCONT). Has no effect if it is not paused. */
    public void resume() {
        if (isRunning()) {
            signal("-CONT");
        }
    }

    /** Waits for the process to exit on its own, for example if it refuses to start, and returns its exit code. */
    public int awaitExit(Duration timeout) {
        Process running;
        synchronized (this) {
            running = process;
        }
        if (running == null) {
            throw new IllegalStateException(name() + " was never started");
        }
        Await.until(name() + " did not exit", timeout, () -> running.isAlive() ? "it is still running" : "");
        return running.exitValue();
    }

    private synchronized long signal(String signal) {
        long pid = pid();
        try {
            // A minimal system has kill only as a command of the shell.
            Process kill = new ProcessBuilder("sh", "-c", "kill " + signal + " " + pid).start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("kill " + signal + " of " + name() + " failed");
            }
            return pid;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void awaitTermination(Process target) {
        try {
            if (!target.waitFor(SIGNAL_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                target.destroyForcibly();
                throw new IllegalStateException(name() + " did not exit within " + SIGNAL_TIMEOUT.toSeconds() + " s");
            }
        } catch (InterruptedException e) {
            target.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
