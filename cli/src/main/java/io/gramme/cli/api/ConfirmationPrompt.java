package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Prompts the operator for confirmation before a disruptive action. */
public final class ConfirmationPrompt {
    private ConfirmationPrompt() {}

    /**
     * Returns normally if the action is confirmed.
     *
     * @param warning the warning that describes the action
     * @param question the prompt, such as {@code raise it now?}
     * @param action the action as an infinitive, for the error message
     * @throws CommandFailure if the operator declines, or if there is no terminal and {@code --yes} was not given
     */
    public static void get(CliContext cli, String warning, String question, String action) {
        if (cli.yes) {
            return;
        }
        cli.console().warn(warning);
        if (!Boolean.getBoolean("gramme.inTerminal") || !promptYesNo(cli, question)) {
            throw CommandFailure.usage("nothing was changed; " + action + ", confirm with --yes");
        }
    }

    /** Like {@link #get}, but only warns unless there is a terminal, so that scripts keep working. */
    public static void getOnTerminal(CliContext cli, String warning, String question, String action) {
        if (Boolean.getBoolean("gramme.inTerminal") && !cli.yes) {
            get(cli, warning, question, action);
        } else {
            cli.console().warn(warning);
        }
    }

    /** Confirms a lifetime with the unit {@code M}, which other tools read as months. */
    public static void checkLifetime(CliContext cli, @Nullable String lifetime) {
        if (isAmbiguous(lifetime)) {
            String warning =
                    "the lifetime " + lifetime + " means minutes, not months; write m for minutes, or days as in 180d";
            getOnTerminal(cli, warning, "use minutes?", "to use minutes");
        }
    }

    public static boolean isAmbiguous(@Nullable String duration) {
        return duration != null && duration.matches("\\s*[0-9.]+\\s*M\\s*");
    }

    private static boolean promptYesNo(CliContext cli, String question) {
        cli.console().err().print(question + " [y/N] ");
        cli.console().err().flush();
        try {
            String line = new BufferedReader(new InputStreamReader(System.in, Charset.defaultCharset())).readLine();
            return line != null && line.strip().toLowerCase(Locale.ROOT).startsWith("y");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
