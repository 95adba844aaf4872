package io.gramme.cli.local;

import io.gramme.cli.api.LocalClusterFile;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/** Assigns the ports of a local cluster: node i uses base + 100 * (i - 1) and the next two ports. */
public final class LocalPorts {
    public static final int DEFAULT_BASE_PORT = 7070;
    private static final int CLUSTER_PORT_STRIDE = 1000;
    public static final int PORTS_PER_NODE = 3;
    private static final int MAX_ATTEMPTS = 20;
    private static final String LOOPBACK = "127.0.0.1";

    private LocalPorts() {}

    /** The first of the cluster's ports that is already in use, or 0. */
    public static int firstUsedPort(int basePort, int nodeCount) {
        for (int i = 1; i <= nodeCount; i++) {
            int usedPort = ThisMachine.firstUsedPort(LOOPBACK, LocalClusterFile.dataPort(basePort, i), PORTS_PER_NODE);
            if (usedPort != 0) {
                return usedPort;
            }
        }
        return 0;
    }

    /**
     * A free block of ports. Its nodes bind them only seconds later, so other commands skip the block while this one
     * holds its first UDP port, which nodes do not use.
     */
    public record Block(int basePort, @Nullable DatagramSocket reservation) implements AutoCloseable {
        @Override
        public void close() {
            if (reservation != null) {
                reservation.close();
            }
        }
    }

    /** Returns the block at the given base port if it is free, or without one the first free block. */
    public static Block reserve(@Nullable Integer requested, int nodeCount) {
        if (requested == null) {
            return reserveFreeBlock(nodeCount);
        }
        int usedPort = firstUsedPort(requested, nodeCount);
        if (usedPort != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "port " + usedPort + " is in use", "choose another block with --base-port");
        }
        return new Block(requested, null);
    }

    private static Block reserveFreeBlock(int nodeCount) {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            int base = DEFAULT_BASE_PORT + i * CLUSTER_PORT_STRIDE;
            try {
                Block block = new Block(base, new DatagramSocket(base, InetAddress.getLoopbackAddress()));
                if (firstUsedPort(base, nodeCount) == 0) {
                    return block;
                }
                block.close();
            } catch (SocketException reserved) {
                // Another command is starting a cluster there.
            }
        }
        throw new CommandFailure(ExitCodes.ERROR, "no free block of ports was found; choose one with --base-port");
    }
}
