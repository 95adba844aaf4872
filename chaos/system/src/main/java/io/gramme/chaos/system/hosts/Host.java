package io.gramme.chaos.system.hosts;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** A simulated machine: a named network namespace with one interface, connected to the {@link VirtualSwitch}. */
final class Host {
    private static final int THREADS = 4;
    private static final int TIMEOUT_SECONDS = 90;

    final String name;
    final int number;
    private final String namespace;
    private final Path directory;
    private final Executor executor;
    private String address;

    /**
     * Creates a host that is not connected yet.
     *
     * @param namespacePrefix the prefix of this run's namespaces
     * @param number unique per host, starting at 1
     * @param directory the parent directory for logs and data
     */
    Host(String namespacePrefix, String name, int number, String address, Path directory) {
        this.name = name;
        this.number = number;
        this.namespace = namespacePrefix + '-' + name;
        this.address = address;
        this.directory = directory.resolve(name);
        this.executor = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(
                    () -> {
                        Linux.enterNamespace(namespace);
                        task.run();
                    },
                    "at-" + name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Creates the host's interface and connects it to the switch. */
    void connect(VirtualSwitch virtualSwitch) {
        int tapFd = CompletableFuture.supplyAsync(() -> Linux.createTapDevice("eth0"), executor)
                .join();
        runIp("link", "set", "lo", "up");
        runIp("link", "set", "eth0", "address", VirtualSwitch.macAddress(number));
        runIp("link", "set", "eth0", "up");
        changeAddress(address);
        virtualSwitch.connect(number, tapFd);
        try {
            Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String address() {
        return address;
    }

    Path directory() {
        return directory;
    }

    /** Replaces the host's IP address. */
    void changeAddress(String newAddress) {
        runIp("address", "flush", "dev", "eth0", "scope", "global");
        if (newAddress.contains(":")) {
            runIp("address", "add", newAddress + "/64", "dev", "eth0", "nodad");
        } else {
            runIp("address", "add", newAddress + "/24", "dev", "eth0");
        }
        address = newAddress;
    }

    private void runIp(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip", "-n", namespace));
        command.addAll(List.of(arguments));
        Path log = directory.resolveSibling(name + ".ip");
        try {
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            awaitExit(builder.redirectOutput(log.toFile()).start(), command, log, Set.of(0));
            Files.deleteIfExists(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a program on this host and appends its output to a log file. */
    Process start(String log, List<String> environment, List<String> command) {
        try {
            Files.createDirectories(directory);
            File file = directory.resolve(log).toFile();
            return new ProcessBuilder(commandLine(environment, command))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(file))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Runs a program on this host to completion and returns its standard output.
     *
     * @param acceptedExitCodes the accepted exit codes
     */
    String exec(List<String> environment, List<String> command, Set<Integer> acceptedExitCodes) {
        Path outputFile = directory.resolve("typed-" + System.nanoTime());
        Path errorLog = directory.resolve("typed.log");
        try {
            Files.createDirectories(directory);
            Process process = new ProcessBuilder(commandLine(environment, command))
                    .directory(directory.toFile())
                    .redirectOutput(outputFile.toFile())
                    .redirectError(ProcessBuilder.Redirect.appendTo(errorLog.toFile()))
                    .start();
            awaitExit(process, command, errorLog, acceptedExitCodes);
            String text = Files.readString(outputFile);
            Files.delete(outputFile);
            return text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> commandLine(List<String> environment, List<String> command) {
        List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", namespace, "env"));
        line.addAll(environment);
        line.addAll(command);
        return line;
    }

    private static void awaitExit(Process process, List<String> command, Path log, Set<Integer> acceptedExitCodes)
            throws IOException {
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(command + " timed out: " + Files.readString(log));
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            throw new IllegalStateException("interrupted", e);
        }
        if (!acceptedExitCodes.contains(process.exitValue())) {
            throw new IllegalStateException(command + " exited with code " + process.exitValue() + ": "
                    + new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
        }
    }

    /** Creates a client whose connections originate on this host. */
    HttpClient client(SSLContext tls) {
        return CompletableFuture.supplyAsync(
                        () -> HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .connectTimeout(Duration.ofSeconds(2))
                                .sslContext(tls)
                                .executor(executor)
                                .build(),
                        executor)
                .join();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s (%s)", name, address);
    }
}
