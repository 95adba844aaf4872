package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The page from which people write clients of their own. */
class StreamPageIT {
    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster();

    private static String page() throws IOException {
        return Files.readString(Path.of("..", "docs", "reference", "client-stream.md"));
    }

    @Test
    void itsExamplesAreTheFramesThatTheBuildKeeps() throws IOException {
        String page = page();
        for (String golden : Files.readAllLines(
                Path.of("..", "ring", "src", "test", "resources", "client-stream.txt"), StandardCharsets.UTF_8)) {
            assertThat(page).contains("`" + golden.split(" ", 2)[1] + "`");
        }
    }

    @Test
    void itsClientUsesANode(@TempDir Path folder) throws Exception {
        assumeTrue(runs("python3", "--version"), "there is no Python here");
        String page = page();
        int begin = page.indexOf("```python\n") + "```python\n".length();
        Path client = folder.resolve("client.py");
        // Other tests use the same cluster, and the same bucket.
        String text = page.substring(begin, page.indexOf("```", begin)).replace("/v1/kv/cart/", "/v1/kv/streampage/");
        Files.writeString(client, text);
        Path told = folder.resolve("told");
        Process process = new ProcessBuilder("python3", client.toString(), "127.0.0.1", Integer.toString(NODES.data()))
                .redirectErrorStream(true)
                .redirectOutput(told.toFile())
                .start();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
        assertThat(Files.readAllLines(told))
                .startsWith("1 204 b''")
                .contains("2 200", "3 404")
                .hasSize(3);
    }

    private static boolean runs(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException missing) {
            return false;
        }
    }
}
