package io.gramme.node.base.runtime.nio;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingLogFileTest {
    @TempDir
    Path directory;

    @Test
    void keepsOnePredecessorAndLeavesStandardErrorOnTheCurrentFile() throws IOException {
        Path path = directory.resolve("node.log");
        try (OutputStream standardError = new FileOutputStream(path.toFile(), true);
                RotatingLogFile log = new RotatingLogFile(path, 4)) {
            for (int line = 1; line <= 5; line++) {
                log.write((line + "\n").getBytes(UTF_8));
            }
            standardError.write("crash\n".getBytes(UTF_8));
        }
        assertThat(directory.resolve("node.log.1")).hasContent("3\n4\n");
        assertThat(path).hasContent("5\ncrash\n");
        assertThat(directory.toFile().list()).hasSize(2);
    }

    @Test
    void staysBoundedIfTheCopyFails() throws IOException {
        Path path = directory.resolve("node.log");
        Files.createDirectories(directory.resolve("node.log.1/in-the-way"));
        try (RotatingLogFile log = new RotatingLogFile(path, 4)) {
            log.write("old\n".getBytes(UTF_8));
            log.write("new\n".getBytes(UTF_8));
        }
        assertThat(path).hasContent("new\n");
    }
}
