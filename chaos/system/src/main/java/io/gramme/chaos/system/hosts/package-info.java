/**
 * Tests a cluster with one host per node under network faults, and measures the effect on clients: {@code ./chaos/run
 * hosts}. The hosts are network namespaces, connected by {@link io.gramme.chaos.system.hosts.VirtualSwitch} in this
 * process. The build does not run it, because it needs Linux and root.
 */
package io.gramme.chaos.system.hosts;
