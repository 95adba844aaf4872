package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Commands that cover all nodes include a real spare, whose entry in the status differs from a member's. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class SpareIT {
    @TempDir
    Path dir;

    private static Result run(String line) {
        return InProcessCli.run(ShellWords.of(line));
    }

    private Path configurationOfSpare() throws IOException {
        try (Stream<Path> files = Files.walk(dir, 4)) {
            return files.filter(file -> file.endsWith("n2/gramme.yaml"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void doctorAndTheListOfTokensIncludeASpare() throws IOException {
        try (RealNodes nodes = new RealNodes(dir)) {
            assertThat(run("local up -n 1 --base-port " + nodes.basePort()).code())
                    .isZero();
            assertThat(run("local add --replace-after 30m").code()).isZero();
            String atSpare = nodes.withActualPorts(" -e 127.0.0.1:7170");
            String atMember = nodes.withActualPorts(" -e 127.0.0.1:7070");
            Files.writeString(configurationOfSpare(), "unknownSetting: 1\n", StandardOpenOption.APPEND);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> run(nodes.withActualPorts("cluster status -o json --admin 127.0.0.1:7171"))
                            .out()
                            .contains("config-invalid"));
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(run("doctor" + atMember).out()).contains("unknownSetting");

            String root = " --token " + createToken("root --allow read,write,admin");
            String app = " --token " + createToken("app --allow write" + root);
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> run("put b/k v" + atSpare + app).code() == 0);
            softly.assertThat(run("token list -o json" + atMember + root).out())
                    .containsPattern("\"app\"[^}]*\"lastUsed\" : \"2");
            softly.assertAll();
        }
    }

    private static String createToken(String arguments) throws IOException {
        return Json.read(run("token create " + arguments + " -o json").out())
                .path("token")
                .asText();
    }
}
