package io.gramme.cli.command;

import io.gramme.client.GrammeException;
import io.gramme.common.text.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;

/** Converts unexpected exceptions into readable failures, so that a mistyped file name prints no stack trace. */
public final class UnexpectedErrors {
    private UnexpectedErrors() {}

    /** Converts an exception. It is attached as the cause only if it indicates a bug and the stack trace helps. */
    public static CommandFailure toFailure(Exception thrown) {
        if (thrown instanceof CommandFailure commandFailure) {
            return commandFailure;
        }
        if (thrown instanceof GrammeException failure) {
            return new CommandFailure(exitCodeOf(failure), String.valueOf(failure.getMessage()));
        }
        if (thrown instanceof UncheckedIOException wrapped) {
            return new CommandFailure(ExitCodes.ERROR, describe(Objects.requireNonNull(wrapped.getCause())));
        }
        if (thrown instanceof IOException ioFailure) {
            return new CommandFailure(ExitCodes.ERROR, describe(ioFailure));
        }
        CommandFailure bug = new CommandFailure(
                ExitCodes.ERROR,
                "internal error: " + thrown,
                "run the command again with -v for a stack trace, and please report this bug");
        bug.initCause(thrown);
        return bug;
    }

    private static int exitCodeOf(GrammeException failure) {
        int status = failure.failure().status();
        return status == 0
                ? ExitCodes.UNAVAILABLE
                : ExitCodes.ofProblem(status, failure.failure().type());
    }

    /** Describes an I/O error with its cause and remedy, because the exception's message is often only a path. */
    static String describe(IOException ioFailure) {
        return FileErrors.describe(ioFailure);
    }
}
