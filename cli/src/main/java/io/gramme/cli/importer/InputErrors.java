package io.gramme.cli.importer;

import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.cli.api.PrintableName;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the messages about invalid or ambiguous input. */
final class InputErrors {
    private static final int MAX_QUOTED_CHARS = 64;
    private static final int MAX_QUOTED_NAMES = 12;

    private InputErrors() {}

    /** @param line 0 if the problem is in no particular line */
    static CommandFailure at(long line, String problem, String remedy) {
        return new CommandFailure(ExitCodes.ERROR, (line == 0 ? "" : "line " + line + ": ") + problem, remedy);
    }

    /** An option to suggest, with a space before it. Its value comes from the file. */
    static String option(String name, String value) {
        return PrintableName.escapeControls(ShellQuoting.formatOption(name, value));
    }

    /** The start of a text in double quotes, with control characters escaped. */
    static String quote(String text) {
        return new TextNode(text.length() > MAX_QUOTED_CHARS ? text.substring(0, MAX_QUOTED_CHARS) + "…" : text)
                .toString();
    }

    static String quote(List<String> names) {
        return names.stream().limit(MAX_QUOTED_NAMES).map(InputErrors::quote).collect(Collectors.joining(", "))
                + (names.size() > MAX_QUOTED_NAMES ? ", …" : "");
    }
}
