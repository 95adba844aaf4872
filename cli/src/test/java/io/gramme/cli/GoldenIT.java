package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.CliContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Compares the text and JSON output of every command with {@code src/test/resources/golden}. After an intended change,
 * run with {@code -Dgolden.write=true} and review the diff.
 */
class GoldenIT {
    private static final Path SCRIPTS = Path.of("src/test/resources/golden");

    /** {@code .ci/run} tests the tour, {@link RealCliIT} the shell, and {@link RealBackupIT} the agent. */
    private static final Set<String> TESTED_ELSEWHERE = Set.of("demo", "shell", "backup run", "archive-training");

    @TempDir
    static Path home;

    @BeforeAll
    static void setHome() {
        System.setProperty("gramme.dir", home.toString());
    }

    @AfterAll
    static void clearHome() {
        System.clearProperty("gramme.dir");
    }

    private static List<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.sorted().toList();
        }
    }

    @TestFactory
    Stream<DynamicTest> everyScriptMatchesItsGoldenFile() throws IOException {
        return scripts().stream()
                .map(script -> DynamicTest.dynamicTest(script.getFileName().toString(), () -> {
                    String expected = Files.readString(script);
                    String actual = GoldenScript.play(expected.lines().toList()).transcript();
                    if (Boolean.getBoolean("golden.write")) {
                        Files.writeString(script, actual);
                    } else {
                        assertThat(actual)
                                .as(script + " (-Dgolden.write=true renews it)")
                                .isEqualTo(expected);
                    }
                }));
    }

    @Test
    void everyCommandHasATextScriptAndAJsonScript() throws IOException {
        List<String> commandLines = new ArrayList<>();
        List<Path> allScripts = new ArrayList<>(scripts());
        allScripts.addAll(RealCliIT.scripts(RealCliIT.SCRIPTS));
        for (Path script : allScripts) {
            commandLines.addAll(Files.readAllLines(script).stream()
                    .filter(line -> line.startsWith("$ gramme "))
                    .map(line -> line.substring("$ gramme ".length()))
                    .toList());
        }
        Set<String> missing = new TreeSet<>();
        CommandLine root = Commands.all(new CliContext(System.out, System.err));
        for (CommandSpec spec : Manual.commands(root)) {
            String name = spec.qualifiedName().replaceFirst("^gramme ?", "");
            if (!spec.subcommands().isEmpty() || TESTED_ELSEWHERE.contains(name)) {
                continue;
            }
            if (commandLines.stream()
                    .noneMatch(line -> (line + " ").startsWith(name + " ") && !line.contains(" -o "))) {
                missing.add(name + " (table)");
            }
            if (commandLines.stream()
                    .noneMatch(line -> (line + " ").startsWith(name + " ") && line.contains(" -o json"))) {
                missing.add(name + " (json)");
            }
        }
        assertThat(missing).isEmpty();
    }
}
