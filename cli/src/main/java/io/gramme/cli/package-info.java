/**
 * The {@code gramme} CLI. {@link io.gramme.cli.Gramme} is the entry point, {@code CliContext} holds the global options,
 * and each command has its own class.
 *
 * <p>Data goes to stdout and everything else to stderr. Commands report failure only by throwing {@code
 * CommandFailure}; {@code ExitCodes} defines the exit codes. Commands run on the main thread, and classes that use
 * other threads document it.
 *
 * <p>Most commands use {@code NodeHttp}; patches and the commands that docs/adr/0018 lists use the SDK.
 * {@code LocalCluster} runs nodes as separate processes. The CLI does not depend on the node's code.
 */
@NullMarked
package io.gramme.cli;

import org.jspecify.annotations.NullMarked;
