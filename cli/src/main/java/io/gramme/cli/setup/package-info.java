/**
 * Commands that set up machines and clients: {@code init}, {@code join}, certificates and profiles.
 */
@NullMarked
package io.gramme.cli.setup;

import org.jspecify.annotations.NullMarked;
