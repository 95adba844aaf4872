package io.gramme.node.app;

import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.base.runtime.Timers;

/** One shard's event loop and the timers that fire on it. */
public record LoopPorts(SerialExecutor loop, Timers timers) {}
