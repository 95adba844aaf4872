package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ObsoleteFilesTest {
    @Test
    void removesOnlyTheDirectoryOfAnEarlierRelease(@TempDir Path data) throws IOException {
        Files.createDirectories(data.resolve("rehearsal/n1/log"));
        Files.writeString(data.resolve("rehearsal/n1/log/1"), "old");
        Path kept =
                Files.writeString(Files.createDirectories(data.resolve("meta")).resolve("ring"), "ring");
        ObsoleteFiles.clear(data);
        assertThat(data.resolve("rehearsal")).doesNotExist();
        assertThat(kept).hasContent("ring");
        ObsoleteFiles.clear(data);
    }
}
