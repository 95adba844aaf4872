/** The soak test, {@code ./chaos/run soak}: resource use and durability of three nodes under a long mixed load. */
package io.gramme.chaos.system.soak;
