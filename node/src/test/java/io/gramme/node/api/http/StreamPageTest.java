package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** The reference page of the client stream. */
class StreamPageTest {
    static String page() throws IOException {
        return Files.readString(Path.of("..", "docs", "reference", "client-stream.md"));
    }

    @Test
    void examplesMatchTheGoldenFrames() throws IOException {
        String page = page();
        for (String golden : Files.readAllLines(
                Path.of("..", "common", "src", "test", "resources", "client-stream.txt"), StandardCharsets.UTF_8)) {
            assertThat(page).contains("`" + golden.split(" ", 2)[1] + "`");
        }
    }
}
