/**
 * The HTTP connection to a trace collector, which the OTLP and Zipkin senders share.
 *
 * <p>Thread rule: sending blocks and runs on the export thread.
 */
@NullMarked
package io.gramme.node.base.traces.http;

import org.jspecify.annotations.NullMarked;
