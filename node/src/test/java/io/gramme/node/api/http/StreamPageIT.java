package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The example client in the reference page of the client stream. */
class StreamPageIT {
    @RegisterExtension
    static final ClusterExtension NODES = new ClusterExtension(1);

    @Test
    void theExampleClientWorksAgainstANode(@TempDir Path directory) throws Exception {
        assumeTrue(commandSucceeds("python3", "--version"), "there is no Python here");
        String page = StreamPageTest.page();
        int start = page.indexOf("```python\n") + "```python\n".length();
        Path client = directory.resolve("client.py");

        String source = page.substring(start, page.indexOf("```", start));
        Files.writeString(client, source);
        Path output = directory.resolve("told");
        Process process = new ProcessBuilder(
                        "python3", client.toString(), "127.0.0.1", Integer.toString(NODES.dataPort()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(ClusterExtension.WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(Files.readAllLines(output))
                .startsWith("1 204 b''")
                .contains("2 200", "3 404")
                .hasSize(3);
    }

    private static boolean commandSucceeds(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException e) {
            return false;
        }
    }
}
