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
    static final ClassCluster NODES = new ClassCluster(1);

    @Test
    void theExampleClientWorksAgainstANode(@TempDir Path directory) throws Exception {
        assumeTrue(runs("python3", "--version"), "there is no Python here");
        String page = StreamPageTest.page();
        int begin = page.indexOf("```python\n") + "```python\n".length();
        Path client = directory.resolve("client.py");

        String text = page.substring(begin, page.indexOf("```", begin));
        Files.writeString(client, text);
        Path output = directory.resolve("told");
        Process process = new ProcessBuilder("python3", client.toString(), "127.0.0.1", Integer.toString(NODES.data()))
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor(ClassCluster.WAIT.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(Files.readAllLines(output))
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
