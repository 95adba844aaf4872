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

/** Messages name the cause and what helps. */
class MessagesTest {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({
        "my_host:7070,http://my_host:7070",
        "http://gramme_n1_1:7070/,http://gramme_n1_1:7070",
        "HTTPS://db.example:7070/v1/kv,https://db.example:7070",
        "[::1]:7070,http://[::1]:7070",
        "10.0.0.1,http://10.0.0.1:7070",
        "' 127.0.0.1:7070 ',http://127.0.0.1:7070"
    })
    void addressesAreTakenAsPeopleWriteThem(String text, String base) {
        assertThat(TargetCluster.base(text)).hasToString(base);
    }

    @Test
    void filesThatCannotBeReadAreToldWhy() throws IOException {
        Path none = folder.resolve("none");
        assertThat(said("put", "b/k", "-f", none.toString())).contains(none + " does not exist");
        assertThat(said("put", "b/k", "-f", folder.toString())).contains(folder + " is a directory, not a file");
        assertThat(said(
                        "local",
                        "status",
                        "--dir",
                        Files.writeString(folder.resolve("f"), "x").toString()))
                .contains("one of its components is a file");
    }

    private static String said(String... words) {
        InProcess.Ran ran = InProcess.run(List.of(words));
        assertThat(ran.code()).isNotZero();
        return ran.err();
    }
}
