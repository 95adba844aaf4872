package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the process reads its arguments and configuration before the node starts. */
class MainTest {
    private static final String SETTINGS = "\ufeff# Zürich\r\ncluster:\r\n  name: demo\r\n";

    @TempDir
    Path directory;

    private ConfigResult loadEncodedAs(Charset charset) throws IOException {
        Path file = Files.write(directory.resolve("gramme.yaml"), SETTINGS.getBytes(charset));
        return Main.load(List.of("-c", file.toString()));
    }

    @Test
    void readsAConfigurationSavedOnWindows() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertThat(loadEncodedAs(charset))
                    .as(charset.name())
                    .isInstanceOfSatisfying(
                            Loaded.class,
                            loaded ->
                                    assertThat(loaded.config().cluster().name()).isEqualTo("demo"));
        }
    }

    @Test
    void rejectsACodePageFileWithItsLineAndTheRemedy() throws IOException {
        assertThat(loadEncodedAs(Charset.forName("windows-1252")))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.errors().toString())
                                .contains("line 1 is not valid UTF-8; save the text as UTF-8"));
    }

    @Test
    void rejectsAnEscapeThatIsNoCharacter() throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.yaml"), "log: {file: \"\\U99999999\"}\n");

        assertThat(Main.load(List.of("-c", file.toString())))
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(rejected.errors().toString()).contains("an escape sequence"));
    }

    @Test
    void printingTheConfigurationFailsIfTheOutputCannotBeWritten() throws IOException {
        Path file = Files.writeString(directory.resolve("gramme.yaml"), SETTINGS);
        List<String> arguments = List.of("print", "-c", file.toString());
        PrintStream out = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);

        assertThat(Main.config(arguments, out)).isZero();
        out.close();
        assertThat(Main.config(arguments, out)).isEqualTo(1);
    }

    @Test
    void helpIsNotParsedAsASetting() {
        assertThat(Main.isHelpRequest("server", "--help")).isTrue();
        assertThat(Main.isHelpRequest("server", "-c", "gramme.yaml", "-h")).isTrue();
        assertThat(Main.isHelpRequest("server", "--node.name", "help")).isFalse();
        assertThat(Main.isHelpRequest()).isFalse();
    }
}
