package io.gramme.client;

import io.gramme.client.transport.Wire;

/** Gives the simulator access to the SDK's port for networks and clocks, which applications cannot replace. */
public final class SimulatedClients {
    private SimulatedClients() {}

    /** Builds a client whose callbacks run on the caller's thread. */
    public static GrammeClient build(GrammeClient.Builder builder, Wire wire) {
        return builder.build(wire);
    }
}
