/**
 * Measures the CPU overhead of individual node features. One process repeats a feature in alternate time slices
 * ({@link io.gramme.bench.costs.TimeSlices}), so both sides of a comparison run the same compiled code on the same machine.
 * The main thread measures while separate threads generate the load.
 */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.costs;
