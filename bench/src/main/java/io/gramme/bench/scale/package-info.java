/**
 * The scenes of {@code bench/run scale}, which measure unpacked distributions at real data sizes. A scene runs on the
 * main thread. {@code bench/README.md} describes the methods.
 */
package io.gramme.bench.scale;
