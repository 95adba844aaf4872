package io.gramme.node.cluster.membership;

import io.gramme.node.base.runtime.SerialExecutor;
import java.util.List;

/**
 * The executors that must stay responsive for a node to be healthy.
 *
 * @param serving the event loops and the log writer
 * @param metadata writes the ring and other small files. A node that cannot store a new ring fails its requests,
 *     although nothing reaches its log
 */
public record MonitoredLoops(List<SerialExecutor> serving, SerialExecutor metadata) {}
