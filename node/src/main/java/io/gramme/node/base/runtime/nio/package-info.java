/**
 * JDK adapters for the runtime ports: files on a real disk, the system clocks, the operating system's randomness, and a
 * dedicated thread for the log writer.
 *
 * <p>Invariants: an {@link java.io.IOException} includes the path. A thread that accesses a file is never interrupted,
 * because an interrupt closes the channel for all threads.
 *
 * <p>Thread rule: documented on each type.
 */
@NullMarked
package io.gramme.node.base.runtime.nio;

import org.jspecify.annotations.NullMarked;
