package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObsoleteFilesTest {
    @Test
    void removesOnlyTheDirectoryOfAnEarlierRelease(@TempDir Path dataDirectory) throws IOException {
        Files.createDirectories(dataDirectory.resolve("rehearsal/n1/log"));
        Files.writeString(dataDirectory.resolve("rehearsal/n1/log/1"), "old");
        Path ringFile = Files.writeString(
                Files.createDirectories(dataDirectory.resolve("meta")).resolve("ring"), "ring");
        ObsoleteFiles.clear(dataDirectory);
        assertThat(dataDirectory.resolve("rehearsal")).doesNotExist();
        assertThat(ringFile).hasContent("ring");
        ObsoleteFiles.clear(dataDirectory);
    }
}
