package io.gramme.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node receives the arguments exactly as they were typed. */
class ArgumentBytesIT {
    private static final Map<String, String> DURABLE_HEADER = Map.of("Gramme-Durable", "2");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "@bob",
                "@@bob",
                "@",
                "",
                " ",
                " two  spaces ",
                "'a'",
                "\"a\"",
                "\"a",
                "it's",
                "a,b",
                "a=b",
                "-5",
                "-0.5",
                "${user.home}",
                "$HOME",
                "`id`",
                "%20",
                "+",
                "a\\nb",
                "C:\\temp\\",
                "!!",
                "#5",
                "*",
                "~",
                "caf\u00e9",
                "\ud83d\ude00",
                "line\nline"
            })
    void sendsAValueUnchanged(String value) throws IOException {
        // An argument file would be looked up here.
        Files.writeString(Path.of("bob"), "from a file");
        try (FakeNode node = new FakeNode()) {
            node.on("PUT /v1/kv/u/o", 204, DURABLE_HEADER, "");
            InProcessCli.Result result = InProcessCli.run(List.of("put", "u/o", value, "-e", node.address()));
            assertThat(result.code()).as(result.err()).isZero();
            assertThat(node.requests.get(0).body()).isEqualTo(value);
        } finally {
            Files.delete(Path.of("bob"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--", "-h", "--replace", "-x y", "-hello"})
    void afterTwoDashesEverythingIsData(String value) throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.on("PUT /v1/kv/-u/o", 204, DURABLE_HEADER, "");
            InProcessCli.Result result = InProcessCli.run(List.of("put", "-e", node.address(), "--", "-u/o", value));
            assertThat(result.code()).as(result.err()).isZero();
            assertThat(node.requests.get(0).body()).isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"2h", "2 h", "2H", "120 min", " 2 hours "})
    void sendsDurationsInCanonicalForm(String twoHours) throws IOException {
        try (FakeNode node = new FakeNode()) {
            node.on("PUT /v1/kv/u/o", 204, DURABLE_HEADER, "");
            InProcessCli.Result result = InProcessCli.run(
                    List.of("put", "u/o", "v", "--ttl", twoHours, "--timeout", "1500 MS", "-e", node.address()));
            assertThat(result.code()).as(result.err()).isZero();
            assertThat(node.requests.get(0).line()).isEqualTo("PUT /v1/kv/u/o?ttl=2h&timeout=1500ms");
        }
    }
}
