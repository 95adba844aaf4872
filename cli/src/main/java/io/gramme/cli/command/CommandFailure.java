package io.gramme.cli.command;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Ends a command with a message for the user and an exit code for scripts. */
public class CommandFailure extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int exitCode;
    private final @Nullable String nextStep;

    public CommandFailure(int exitCode, String message) {
        this(exitCode, message, null);
    }

    /** @param nextStep the suggested remedy, preferably a command */
    public CommandFailure(int exitCode, String message, @Nullable String nextStep) {
        super(message);
        this.exitCode = exitCode;
        this.nextStep = nextStep;
    }

    /** An invalid command line. */
    public static CommandFailure usage(String message) {
        return new CommandFailure(ExitCodes.USAGE, message);
    }

    public static CommandFailure usage(String message, @Nullable String nextStep) {
        return new CommandFailure(ExitCodes.USAGE, message, nextStep);
    }

    public int exitCode() {
        return exitCode;
    }

    /** Whether the same request may succeed later. */
    public boolean isTransient() {
        return exitCode == ExitCodes.UNAVAILABLE || exitCode == ExitCodes.TIMEOUT;
    }

    public @Nullable String nextStep() {
        return nextStep;
    }
}
