/**
 * Building blocks for all commands: exit codes, failures, argument converters and the CLI's own directory.
 */
@NullMarked
package io.gramme.cli.command;

import org.jspecify.annotations.NullMarked;
