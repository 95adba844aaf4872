/**
 * Sends spans to Zipkin in the JSON format of its v2 API.
 *
 * <p>Thread rule: sending blocks and runs on the export thread.
 */
@NullMarked
package io.gramme.node.base.traces.zipkin;

import org.jspecify.annotations.NullMarked;
