/**
 * Read-only commands that help find a problem: {@code doctor}, {@code top} and {@code debug}.
 */
@NullMarked
package io.gramme.cli.diagnostics;

import org.jspecify.annotations.NullMarked;
