package io.gramme.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Golden transcripts: each file in src/test/resources/golden holds commands ({@code > ...}) and their effects. {@code
 * -Dgramme.golden.rewrite=true} regenerates the files; commit a difference only once it is understood.
 */
class GoldenScriptTest {
    private static final boolean REWRITE = Boolean.getBoolean("gramme.golden.rewrite");

    @TestFactory
    List<DynamicTest> transcriptsMatchTheGoldenFiles() throws IOException {
        Path dir = Stream.of("src/test/resources/golden", "gossip/src/test/resources/golden")
                .map(Path::of)
                .filter(Files::isDirectory)
                .findFirst()
                .orElseThrow();
        List<DynamicTest> tests = new ArrayList<>();
        try (Stream<Path> files = Files.list(dir)) {
            for (Path file : files.sorted().toList()) {
                tests.add(DynamicTest.dynamicTest(file.getFileName().toString(), () -> assertMatchesGolden(file)));
            }
        }
        assertThat(tests).isNotEmpty();
        return tests;
    }

    private static void assertMatchesGolden(Path file) throws IOException {
        String expected = Files.readString(file);
        String actual = runScript(expected);
        if (REWRITE) {
            Files.writeString(file, actual);
        } else {
            assertThat(actual).isEqualTo(expected);
        }
    }

    private static String runScript(String script) {
        ScriptedCluster cluster = new ScriptedCluster();
        StringBuilder out = new StringBuilder();
        for (String line : script.split("\n")) {
            if (line.startsWith("#")) {
                out.append(line).append('\n');
            } else if (line.startsWith("> ")) {
                out.append('\n').append(line).append('\n');
                cluster.execute(line.substring(2).trim().split(" +"))
                        .forEach(entry -> out.append(entry).append('\n'));
            }
        }
        return out.toString();
    }
}
