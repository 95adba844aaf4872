/**
 * System tests on real processes, which {@code ./chaos/run} starts: rebalancing, network faults and rolling upgrades
 * under load. They take minutes, so the build runs only the tests of their parts.
 */
package io.gramme.chaos.system;
