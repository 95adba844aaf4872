package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where the shell stores its history. */
class ShellTest {
    @Test
    void savesNoHistoryIfItsDirectoryCannotBeCreated(@TempDir Path dir) throws IOException {
        Path file = Files.writeString(dir.resolve("file"), "");

        assertThat(Shell.historyFile(file.resolve("home"))).isNull();
        assertThat(Shell.historyFile(dir.resolve("home"))).isEqualTo(dir.resolve("home/history"));
    }
}
