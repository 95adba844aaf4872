package io.gramme.node.app.sim;

import java.io.IOException;

/**
 * The code that a simulated process runs: a complete node, or the part of one that a test needs.
 *
 * @param <P> the handle of the running node, for workloads and checkers
 */
@FunctionalInterface
public interface NodeProgram<P> {
    /**
     * Starts the node in a process, on the disk that the previous process left.
     *
     * @throws IOException if the node cannot start on this disk; the process then ends
     */
    P start(SimProcess process) throws IOException;
}
