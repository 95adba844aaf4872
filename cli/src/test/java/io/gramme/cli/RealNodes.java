package io.gramme.cli;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.local.LocalCluster;
import io.gramme.cli.local.LocalPorts;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/**
 * Provides what {@code gramme local up} needs to start real nodes in a test: free ports, and a directory with a {@code
 * bin/gramme} that runs nodes and backup agents from the test's class path. They exit with the test's JVM.
 */
final class RealNodes implements AutoCloseable {
    private static final int MAX_NODES = 5;
    /**
     * Below the ports of the golden scripts and of testkit, whose tests run concurrently and would take the ports of a
     * node that is down.
     */
    private static final int FIRST_PORT = 12_000;

    private static final int BLOCK_COUNT = 6;
    private static final int PORTS_PER_BLOCK = 1000;

    /**
     * Tests take the blocks in turn. The JVM keeps idle connections for five seconds, and would send a test's first write
     * over one to the previous test's node.
     */
    private static final AtomicInteger NEXT_BLOCK = new AtomicInteger();

    private static final Pattern DEFAULT_ADDRESS = Pattern.compile("127\\.0\\.0\\.1:7([0-9])7([0-2])");

    private final Path home;
    private final LocalPorts.Block ports;
    private final int basePort;

    RealNodes(Path home) throws IOException {
        this.home = home;
        this.ports = reservePorts();
        this.basePort = ports.basePort();
        Path launcher = Files.createDirectories(home.resolve("bin")).resolve("gramme");
        Files.writeString(launcher, """
                #!/bin/sh
                ( while kill -0 $$ 2>/dev/null; do kill -0 %1$d 2>/dev/null || kill -9 $$; sleep 1; done ) >/dev/null 2>&1 &
                [ "$1" = backup ] && exec %2$s -XX:TieredStopAtLevel=1 -cp '%3$s' io.gramme.cli.Gramme "$@"
                options=$GRAMME_NODE_OPTS
                unset GRAMME_NODE_OPTS GRAMME_ENDPOINTS GRAMME_PROFILE GRAMME_TOKEN GRAMME_DIR GRAMME_BASE_PORT
                exec %2$s $options -XX:TieredStopAtLevel=1 -cp '%3$s' io.gramme.node.app.Main "$@"
                """.formatted(
                        ProcessHandle.current().pid(),
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        System.getProperty("java.class.path")));
        launcher.toFile().setExecutable(true);
        System.setProperty("gramme.home", home.toString());
        System.setProperty("gramme.dir", home.resolve("dir").toString());
    }

    /** The reservation keeps tests in other JVMs off the block while no node listens there. */
    private static LocalPorts.Block reservePorts() {
        if (System.getProperty("gramme.cli.basePort") != null) {
            return new LocalPorts.Block(Integer.getInteger("gramme.cli.basePort"), null);
        }
        for (int i = 0; i < BLOCK_COUNT; i++) {
            int base = FIRST_PORT + NEXT_BLOCK.getAndIncrement() % BLOCK_COUNT * PORTS_PER_BLOCK + 70;
            try {
                var block = new LocalPorts.Block(base, new DatagramSocket(base, InetAddress.getLoopbackAddress()));
                if (LocalPorts.firstUsedPort(base, MAX_NODES) == 0) {
                    return block;
                }
                block.close();
            } catch (SocketException reserved) {
                // Another test uses this block.
            }
        }
        throw new IllegalStateException(
                "none of " + BLOCK_COUNT + " blocks of ports from " + FIRST_PORT + " on is free");
    }

    int basePort() {
        return basePort;
    }

    Path directory() {
        return home;
    }

    /** Replaces the addresses in CLI output with the defaults of a local cluster, and directories with fixed names. */
    String normalize(String text) {
        String normalized = text.replace(home.toString(), "~")
                .replace(Runtime.version().toString(), "JAVA")
                .replace(CliVersion.version(), "VERSION");
        for (int node = MAX_NODES; node >= 0; node--) {
            for (int port = 0; port < 3; port++) {
                normalized = normalized.replace(
                        "127.0.0.1:" + (basePort + 100 * node + port), "127.0.0.1:7" + node + "7" + port);
            }
        }
        return normalized;
    }

    /** Replaces the default addresses in a command with those of this cluster. */
    String withActualPorts(String command) {
        return DEFAULT_ADDRESS
                .matcher(command)
                .replaceAll(match -> "127.0.0.1:"
                        + (basePort + 100 * Integer.parseInt(match.group(1)) + Integer.parseInt(match.group(2))));
    }

    @Override
    public void close() throws IOException {
        LocalCluster.open(CliDirectory.localCluster()).ifPresent(LocalCluster::killAll);
        ports.close();
        System.clearProperty("gramme.home");
        System.clearProperty("gramme.dir");
    }
}
