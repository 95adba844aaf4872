package io.gramme.node.cluster.transport.wire;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.transport.MessageCodec;

/**
 * The dependencies of one shard's transport, all owned by that shard.
 *
 * @param jitter randomizes reconnect delays
 */
public record ShardPorts(
        SerialExecutor executor, Timers timers, Network network, MessageCodec codec, Randomness jitter) {}
