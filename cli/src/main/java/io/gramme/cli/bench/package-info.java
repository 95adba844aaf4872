/**
 * The load generator behind {@code gramme bench}.
 */
@NullMarked
package io.gramme.cli.bench;

import org.jspecify.annotations.NullMarked;
