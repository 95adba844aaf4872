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
    public static CommandFailure failure(Exception thrown) {
        if (thrown instanceof CommandFailure known) {
            return known;
        }
        if (thrown instanceof GrammeException failure) {
            return new CommandFailure(code(failure), String.valueOf(failure.getMessage()));
        }
        if (thrown instanceof UncheckedIOException wrapped) {
            return new CommandFailure(ExitCodes.ERROR, describe(Objects.requireNonNull(wrapped.getCause())));
        }
        if (thrown instanceof IOException fault) {
            return new CommandFailure(ExitCodes.ERROR, describe(fault));
        }
        CommandFailure bug = new CommandFailure(
                ExitCodes.ERROR,
                "internal error: " + thrown,
                "run the command again with -v for a stack trace, and please report this bug");
        bug.initCause(thrown);
        return bug;
    }

    private static int code(GrammeException failure) {
        int status = failure.failure().status();
        return status == 0 ? ExitCodes.UNAVAILABLE : ExitCodes.ofStatus(status);
    }

    /** Describes an I/O error with its cause and remedy, because the exception's message is often only a path. */
    static String describe(IOException fault) {
        return FileErrors.describe(fault);
    }
}
