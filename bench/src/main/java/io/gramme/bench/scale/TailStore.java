package io.gramme.bench.scale;

import java.io.IOException;
import java.util.Map;

/** A cluster of three nodes and its clients, for {@link TailScenario}. The faults strike its third node. */
interface TailStore extends AutoCloseable {
    /** The client that fills the store and measures its capacity. */
    TailClient client();

    /** Starts all clients at once, which share the rate. Returns them by their names in the report. */
    Map<String, TailLoad> startLoads(TailLoad.Keys keys, int rate) throws IOException;

    long victimPid();

    /** Kills the node, and prepares its replacement. */
    void killVictim() throws IOException, InterruptedException;

    /** Copies the dead node's data to a new node, and waits until that serves it. */
    void replaceVictim() throws IOException, InterruptedException;

    @Override
    void close();
}
