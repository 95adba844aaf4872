package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.TargetCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Error messages state the cause and the remedy. */
class MessagesTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "my_host:7070,http://my_host:7070",
        "http://gramme_n1_1:7070/,http://gramme_n1_1:7070",
        "HTTPS://db.example:7070/v1/kv,https://db.example:7070",
        "[::1]:7070,http://[::1]:7070",
        "10.0.0.1,http://10.0.0.1:7070",
        "' 127.0.0.1:7070 ',http://127.0.0.1:7070"
    })
    void acceptsCommonAddressFormats(String text, String expectedUrl) {
        assertThat(TargetCluster.parseAddress(text)).hasToString(expectedUrl);
    }

    @Test
    void reportsWhyAFileCannotBeRead() throws IOException {
        Path missing = dir.resolve("none");
        assertThat(stderrOf("put", "b/k", "-f", missing.toString())).contains(missing + " does not exist");
        assertThat(stderrOf("put", "b/k", "-f", dir.toString())).contains(dir + " is a directory, not a file");
        assertThat(stderrOf(
                        "local",
                        "status",
                        "--dir",
                        Files.writeString(dir.resolve("f"), "x").toString()))
                .contains("one of its components is a file");
    }

    private static String stderrOf(String... args) {
        InProcessCli.Result result = InProcessCli.run(List.of(args));
        assertThat(result.code()).isNotZero();
        return result.err();
    }
}
