/**
 * Baselines for the benchmarks: a minimal quorum store and a minimal HTTP server, built on the same libraries as
 * Gramme. They have no validation, ring or versions and are never shipped. Their state is confined to Vert.x event
 * loops, except for the log's writer thread.
 */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.yardstick;
