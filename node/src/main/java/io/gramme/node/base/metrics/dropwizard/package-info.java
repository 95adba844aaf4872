/**
 * Stores the metrics with Dropwizard and HdrHistogram, and renders them for Prometheus.
 *
 * <p>Invariants: every metric belongs to a {@link io.gramme.node.base.metrics.Family}, which supplies its
 * HELP, its TYPE and its entry in the reference. Names use base units, and labels have a small closed set of values.
 * Recording takes no lock, except for rare events such as a missed quorum.
 *
 * <p>Thread rule: any thread may record or scrape. Recording is cheapest if each event loop has its own recorders.
 */
@NullMarked
package io.gramme.node.base.metrics.dropwizard;

import org.jspecify.annotations.NullMarked;
