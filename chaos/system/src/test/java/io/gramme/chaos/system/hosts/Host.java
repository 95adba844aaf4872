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

/** A machine of its own, as far as the network goes: a namespace with one card at the {@link Wires}, and a name. */
final class Host {
    private static final int THREADS = 4;
    private static final int PATIENCE_SECONDS = 90;

    final String name;
    final int number;
    private final String namespace;
    private final Path directory;
    private final Executor within;
    private String address;

    /**
     * Gives the host its card.
     *
     * @param tag what the run's namespaces begin with
     * @param number from 1, one for each host
     * @param directory for logs and data
     */
    Host(String tag, String name, int number, String address, Path directory) {
        this.name = name;
        this.number = number;
        this.namespace = tag + '-' + name;
        this.address = address;
        this.directory = directory.resolve(name);
        this.within = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(
                    () -> {
                        Linux.enter(namespace);
                        task.run();
                    },
                    "at-" + name);
            thread.setDaemon(true);
            return thread;
        });
    }

    /** Plugs its card in. */
    void connect(Wires wires) {
        int file =
                CompletableFuture.supplyAsync(() -> Linux.plug("eth0"), within).join();
        ip("link", "set", "lo", "up");
        ip("link", "set", "eth0", "address", Wires.cardAddress(number));
        ip("link", "set", "eth0", "up");
        moveTo(address);
        wires.connect(number, file);
        try {
            Files.createDirectories(directory);
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    String address() {
        return address;
    }

    Path directory() {
        return directory;
    }

    /** From now on it has this address and no other. */
    void moveTo(String newAddress) {
        ip("address", "flush", "dev", "eth0", "scope", "global");
        if (newAddress.contains(":")) {
            ip("address", "add", newAddress + "/64", "dev", "eth0", "nodad");
        } else {
            ip("address", "add", newAddress + "/24", "dev", "eth0");
        }
        address = newAddress;
    }

    private void ip(String... arguments) {
        List<String> command = new ArrayList<>(List.of("ip", "-n", namespace));
        command.addAll(List.of(arguments));
        Path said = run(command, directory.resolveSibling(name + ".ip"));
        try {
            Files.deleteIfExists(said);
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    /** Starts a program on this host; what it says goes to the end of a file. */
    Process start(String log, List<String> environment, List<String> command) {
        try {
            Files.createDirectories(directory);
            File file = directory.resolve(log).toFile();
            return new ProcessBuilder(line(environment, command))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(file))
                    .start();
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    /**
     * Runs a program on this host to its end; what it said to its standard output.
     *
     * @param good exit codes
     */
    String type(List<String> environment, List<String> command, Set<Integer> good) {
        Path said = directory.resolve("typed-" + System.nanoTime());
        Path errors = directory.resolve("typed.log");
        try {
            Files.createDirectories(directory);
            Process process = new ProcessBuilder(line(environment, command))
                    .directory(directory.toFile())
                    .redirectOutput(said.toFile())
                    .redirectError(ProcessBuilder.Redirect.appendTo(errors.toFile()))
                    .start();
            await(process, command, errors, good);
            String text = Files.readString(said);
            Files.delete(said);
            return text;
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private List<String> line(List<String> environment, List<String> command) {
        List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", namespace, "env"));
        line.addAll(environment);
        line.addAll(command);
        return line;
    }

    private static Path run(List<String> command, Path log) {
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            await(process, command, log, Set.of(0));
            return log;
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        }
    }

    private static void await(Process process, List<String> command, Path log, Set<Integer> good) throws IOException {
        try {
            if (!process.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new IllegalStateException(command + " does not end: " + Files.readString(log));
            }
        } catch (InterruptedException stop) {
            process.destroyForcibly();
            throw new IllegalStateException("interrupted", stop);
        }
        if (!good.contains(process.exitValue())) {
            throw new IllegalStateException(command + " ended with " + process.exitValue() + ": "
                    + new String(Files.readAllBytes(log), StandardCharsets.UTF_8));
        }
    }

    /** A client whose connections begin on this host. */
    HttpClient client(SSLContext tls) {
        return CompletableFuture.supplyAsync(
                        () -> HttpClient.newBuilder()
                                .version(HttpClient.Version.HTTP_1_1)
                                .connectTimeout(Duration.ofSeconds(2))
                                .sslContext(tls)
                                .executor(within)
                                .build(),
                        within)
                .join();
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s (%s)", name, address);
    }
}
