/**
 * Seeded loads on real nodes. {@link io.gramme.chaos.system.storm.StormMain} overloads them, and {@link
 * io.gramme.chaos.system.storm.CompareMain} compares builds under honest work. Each client has its own thread.
 */
package io.gramme.chaos.system.storm;
