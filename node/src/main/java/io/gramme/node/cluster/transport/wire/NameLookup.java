package io.gramme.node.cluster.transport.wire;

import java.util.List;
import java.util.function.Consumer;

/** Resolves host names. */
@FunctionalInterface
public interface NameLookup {
    /**
     * Resolves a host name without blocking. Calls back once on the caller's event loop, never synchronously.
     *
     * @param onFound receives the IP addresses, best first; empty if the name is unknown or the resolver does not
     *     respond
     */
    void lookUp(String name, Consumer<List<String>> onFound);
}
