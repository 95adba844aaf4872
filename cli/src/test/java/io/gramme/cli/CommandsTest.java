package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.command.ExitCodes;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** The command tree, and the part of it that is built at startup. */
@Tag("full")
class CommandsTest {
    private static CommandLine commandTree(String... args) {
        PrintStream nullStream = new PrintStream(PrintStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return Commands.forArguments(new CliContext(nullStream, nullStream), args);
    }

    @Test
    void everyNameIsACommandOfThatName() {
        CommandLine root = commandTree();
        Commands.NAMES.forEach(name -> {
            CommandLine command = root.getSubcommands().get(name);
            assertThat(command.getCommandSpec().name()).isEqualTo(name);
            assertThat(command.getCommandSpec().usageMessage().description())
                    .as(name)
                    .isNotEmpty();
        });
    }

    @Test
    void buildsOnlyTheRequestedCommand() {
        assertThat(commandTree("get", "b/k").getSubcommands()).containsOnlyKeys("get");
        assertThat(commandTree("-e", "http://version", "-q", "put", "b/k").getSubcommands())
                .containsOnlyKeys("put");
    }

    @Test
    void buildsAllCommandsIfTheArgumentsNameNone() {
        assertThat(commandTree("gte", "b/k").getSubcommands().keySet()).containsExactlyElementsOf(Commands.NAMES);
        assertThat(commandTree("--help").getSubcommands().keySet()).containsExactlyElementsOf(Commands.NAMES);
    }

    /** Two letters in the wrong order, at every level of the tree. */
    @Test
    void suggestsTheIntendedCommandForATypo() {
        List<String> withoutSuggestion = new ArrayList<>();
        for (CommandLine.Model.CommandSpec spec : Manual.commands(commandTree())) {
            List<String> args = new ArrayList<>(List.of(spec.qualifiedName().split(" ", -1)));
            args.remove(0);
            if (args.isEmpty()) {
                continue;
            }
            String name = args.remove(args.size() - 1);
            char[] misspelled = name.toCharArray();
            misspelled[name.length() - 2] = name.charAt(name.length() - 1);
            misspelled[name.length() - 1] = name.charAt(name.length() - 2);
            if (new String(misspelled).equals(name)) {
                misspelled = (name + "x").toCharArray();
            }
            args.add(new String(misspelled));
            InProcessCli.Result result = InProcessCli.run(args);
            if (result.code() != ExitCodes.USAGE || !result.err().contains(name)) {
                withoutSuggestion.add(String.join(" ", args) + ": " + result);
            }
        }
        assertThat(withoutSuggestion).isEmpty();
    }
}
