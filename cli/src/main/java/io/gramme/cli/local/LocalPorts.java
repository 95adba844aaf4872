package io.gramme.cli.local;

import io.gramme.cli.api.LocalClusterFile;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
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

    /** Returns the given base port if its block is free, or without one a free block. */
    public static int chooseBasePort(@Nullable Integer requested, int nodeCount) {
        int base = requested == null ? findFreeBasePort(nodeCount) : requested;
        int usedPort = firstUsedPort(base, nodeCount);
        if (usedPort != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "port " + usedPort + " is in use", "choose another block with --base-port");
        }
        return base;
    }

    /** The default base port if its block is free, or else the next free block. */
    public static int findFreeBasePort(int nodeCount) {
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            int base = DEFAULT_BASE_PORT + i * CLUSTER_PORT_STRIDE;
            if (firstUsedPort(base, nodeCount) == 0) {
                return base;
            }
        }
        throw new CommandFailure(ExitCodes.ERROR, "no free block of ports was found; choose one with --base-port");
    }
}
