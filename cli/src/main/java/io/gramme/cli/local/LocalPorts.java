package io.gramme.cli.local;

import io.gramme.cli.api.LocalClusterFile;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import org.jspecify.annotations.Nullable;

/** Assigns the ports of a local cluster: node i uses base + 100 * (i - 1) and the next two ports. */
public final class LocalPorts {
    public static final int DEFAULT_BASE = 7070;
    private static final int BETWEEN_CLUSTERS = 1000;
    public static final int PER_NODE = 3;
    private static final int TRIES = 20;
    private static final String HERE = "127.0.0.1";

    private LocalPorts() {}

    /** The first of the cluster's ports that is already in use, or 0. */
    public static int taken(int basePort, int nodes) {
        for (int i = 1; i <= nodes; i++) {
            int taken = ThisMachine.taken(HERE, LocalClusterFile.dataPort(basePort, i), PER_NODE);
            if (taken != 0) {
                return taken;
            }
        }
        return 0;
    }

    /** Returns the given base port if its block is free, or without one a free block. */
    public static int choose(@Nullable Integer wanted, int nodes) {
        int base = wanted == null ? freeBase(nodes) : wanted;
        int taken = taken(base, nodes);
        if (taken != 0) {
            throw new CommandFailure(
                    ExitCodes.ERROR, "port " + taken + " is in use", "choose another block with --base-port");
        }
        return base;
    }

    /** The default base port if its block is free, or else the next free block. */
    public static int freeBase(int nodes) {
        for (int i = 0; i < TRIES; i++) {
            int base = DEFAULT_BASE + i * BETWEEN_CLUSTERS;
            if (taken(base, nodes) == 0) {
                return base;
            }
        }
        throw new CommandFailure(ExitCodes.ERROR, "no free block of ports was found; choose one with --base-port");
    }
}
