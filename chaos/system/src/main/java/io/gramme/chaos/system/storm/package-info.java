/** Overloads three real nodes with seeded mixes of requests. Each client connection has its own thread. */
package io.gramme.chaos.system.storm;
