package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * The target cannot hold a valid record, which says nothing about the other records, so the import continues. An export
 * can contain such records: merges can exceed a limit, and the target may have other settings than the source.
 */
final class RejectedRecord extends CommandFailure {
    @Serial
    private static final long serialVersionUID = 1;

    /** An oversize put would store such a record, but disable the index. */
    final boolean overflowsIndex;

    RejectedRecord(int exitCode, String message, @Nullable String nextStep) {
        this(exitCode, message, nextStep, false);
    }

    RejectedRecord(int exitCode, String message, @Nullable String nextStep, boolean overflowsIndex) {
        super(exitCode, message, nextStep);
        this.overflowsIndex = overflowsIndex;
    }
}
