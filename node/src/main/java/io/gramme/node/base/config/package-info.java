/**
 * A node's configuration, which is loaded from defaults, a file, the environment and flags, and validated as a whole.
 * All errors are reported together. The package opens no files: it receives texts and a file reader.
 *
 * <p>Invariants: {@link io.gramme.node.base.config.Schema} is the only list of settings, and parsing, printing,
 * suggestions and the reference page all derive from it. A loaded configuration has passed every check.
 *
 * <p>Thread rule: the results are immutable and may be used from any thread.
 */
@NullMarked
package io.gramme.node.base.config;

import org.jspecify.annotations.NullMarked;
