/**
 * The destination and format of log lines. This is the only package that depends on Logback.
 *
 * <p>Thread rule: a thread serves many requests concurrently, so there is no per-thread logging context. A log line
 * identifies its request explicitly: {@code log.atWarn().addKeyValue("request", id)}.
 */
@NullMarked
package io.gramme.node.base.logging;

import org.jspecify.annotations.NullMarked;
