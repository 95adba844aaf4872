package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node starts with the defaults only if the configuration file is known not to exist. */
class HiddenConfigTest {
    @TempDir
    Path directory;

    @Test
    void anInaccessibleFileIsNotTreatedAsMissing() throws Exception {
        Path file = directory.resolve("gramme.yaml");
        assertThat(Main.readConfigFile(file.toString(), false)).isEmpty();
        assertThatThrownBy(() -> Main.readConfigFile(file.toString(), true)).isInstanceOf(IOException.class);
        Files.createSymbolicLink(file, Path.of("gramme.yaml"));
        assertThatThrownBy(() -> Main.readConfigFile(file.toString(), false)).isInstanceOf(IOException.class);
    }
}
