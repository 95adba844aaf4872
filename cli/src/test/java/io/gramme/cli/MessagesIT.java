package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages name the cause and what helps. */
class MessagesIT {
    private static final String UNAUTHORIZED =
            "{\"type\":\"https://gramme.io/problems/unauthorized\",\"detail\":\"this cluster takes requests with a token only\"}";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"", UNAUTHORIZED})
    void aMissingTokenIsToldWithWhatToDo(String body) throws IOException {
        try (FakeNode node = new FakeNode()) {
            Map<String, String> challenge = Map.of("WWW-Authenticate", "Bearer realm=\"gramme\"");
            node.on("GET /v1/kv/b/k", 401, challenge, body);
            node.on("PUT /v1/kv/b/k", 401, challenge, body);
            node.on("DELETE /v1/kv/b/k", 401, challenge, body);
            for (List<String> words :
                    List.of(List.of("get", "b/k"), List.of("put", "b/k", "v"), List.of("delete", "b/k", "--force"))) {
                List<String> all = new ArrayList<>(words);
                all.addAll(List.of("-e", node.address()));
                InProcess.Ran ran = InProcess.run(all);
                assertThat(ran.code()).as(ran.err()).isEqualTo(ExitCodes.AUTH);
                assertThat(ran.err())
                        .contains(
                                body.isEmpty()
                                        ? "the access token is missing or unknown"
                                        : "this cluster takes requests with a token only")
                        .contains("--token TOKEN");
            }
        }
    }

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
