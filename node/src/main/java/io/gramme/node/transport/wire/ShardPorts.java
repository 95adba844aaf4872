package io.gramme.node.transport.wire;

import io.gramme.node.runtime.Randomness;
import io.gramme.node.runtime.SerialExecutor;
import io.gramme.node.runtime.Timers;
import io.gramme.node.transport.MessageCodec;

/**
 * The dependencies of one shard's transport, all owned by that shard.
 *
 * @param jitter randomizes reconnect delays
 */
public record ShardPorts(
        SerialExecutor executor, Timers timers, Network network, MessageCodec codec, Randomness jitter) {}
