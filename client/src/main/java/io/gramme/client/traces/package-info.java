/**
 * A thread-safe {@link io.gramme.client.ClientTracer} for OpenTelemetry, which is an optional dependency that the
 * application provides.
 */
@NullMarked
package io.gramme.client.traces;

import org.jspecify.annotations.NullMarked;
