/**
 * Sends spans with the OpenTelemetry protocol (OTLP). This is the only package that uses the OpenTelemetry SDK, and it
 * is loaded only if configured.
 *
 * <p>Thread rule: sending blocks and runs on the export thread.
 */
@NullMarked
package io.gramme.node.base.traces.otlp;

import org.jspecify.annotations.NullMarked;
