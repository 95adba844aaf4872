/**
 * A cluster whose nodes have a host each, and what its clients see while the network between them fails: {@code ./chaos/run
 * hosts}. The hosts are network namespaces; the wires between them are {@link io.gramme.chaos.system.hosts.Wires}, in this process.
 * Not a test of the build: it needs Linux and root.
 */
package io.gramme.chaos.system.hosts;
