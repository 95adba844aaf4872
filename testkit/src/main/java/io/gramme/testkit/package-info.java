/**
 * Real nodes for tests: a cluster of local processes ({@link io.gramme.testkit.RealCluster}) and a JUnit 5 extension
 * that provides it ({@link io.gramme.testkit.WithGramme}, {@link io.gramme.testkit.GrammeExtension}).
 *
 * <p>This package starts processes, reads real clocks and blocks; every wait has a timeout. Public types are
 * thread-safe unless documented otherwise.
 */
@NullMarked
package io.gramme.testkit;

import org.jspecify.annotations.NullMarked;
