/**
 * {@link io.gramme.client.ClientListener} implementations that record client metrics in Micrometer and Dropwizard
 * Metrics. Both libraries are optional dependencies that the application provides. The listeners are thread-safe.
 */
@NullMarked
package io.gramme.client.metrics;

import org.jspecify.annotations.NullMarked;
