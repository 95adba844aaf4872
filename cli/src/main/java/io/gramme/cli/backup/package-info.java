/**
 * The commands of continuous backups, and the shell that runs the backup agent. Only the commands' own methods use keys
 * and stores, so that building the command tree loads neither Tink nor the AWS SDK.
 */
@NullMarked
package io.gramme.cli.backup;

import org.jspecify.annotations.NullMarked;
