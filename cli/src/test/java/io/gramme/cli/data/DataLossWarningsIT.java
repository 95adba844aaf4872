package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command that loses data as a side effect asks on a terminal, and warns or refuses a script. */
class DataLossWarningsIT {
    private static final String SIBLINGS = "{'keys':[{'key':'one','siblings':[{}]},{'key':'two','siblings':[{},{}]}]}";

    @TempDir
    Path dir;

    private final InputStream originalStdin = System.in;
    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.toString());
        node = new FakeNode();
        Stream.of(
                        "GET /v1/ring",
                        "GET /v1/buckets",
                        "GET /v1/buckets/b",
                        "PATCH /v1/buckets/b",
                        "PUT /v1/kv/b/k",
                        "PATCH /v1/kv/b/k",
                        "POST /v1/strong/b/k")
                .forEach(request -> on(request, request.contains("/k") ? "1" : "{}"));
        Files.writeString(dir.resolve("lines"), "{'bucket':'b','key':'k','text':'v','ttl':'6M'}".replace('\'', '"'));
    }

    @AfterEach
    void stop() {
        node.close();
        System.setIn(originalStdin);
        System.clearProperty("gramme.dir");
        System.clearProperty("gramme.inTerminal");
    }

    private void on(String request, String json) {
        node.on(request, 200, Map.of(), json.replace('\'', '"'));
    }

    private Result run(String line) {
        return InProcessCli.run(Stream.of((line + " -e " + node.address()).split(" "))
                .map(word -> word.equals("FILE") ? dir.resolve("lines").toString() : word)
                .toList());
    }

    private Result answer(String line, String answer) {
        System.setProperty("gramme.inTerminal", "true");
        System.setIn(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)));
        return run(line);
    }

    private long changes() {
        return node.requests.stream()
                .filter(request -> request.line().matches("(PUT|PATCH|POST) .*"))
                .count();
    }

    private void assertWarnsAndAsks(String line, String warning) {
        Result script = run(line);
        assertThat(script.code()).as("%s", script).isZero();
        assertThat(script.err()).contains(warning);
        assertThat(changes()).isEqualTo(1);

        Result declined = answer(line, "n\n");
        assertThat(declined.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(declined.err()).contains(warning);
        assertThat(changes()).isEqualTo(1);

        assertThat(answer(line, "y\n").code()).isZero();
        assertThat(answer(line + " --yes", "").err()).contains(warning);
        assertThat(changes()).isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "put b/k v --ttl 6M",
                "inc b/k --ttl=6M",
                "patch b/k --set /a=1 --ttl 6M",
                "add b/k 1 --ttl 6M",
                "bucket set b r=1 ttl=6M",
                "bucket create b ttl=6M",
                "import FILE"
            })
    void aLifetimeWithACapitalMCouldMeanMonths(String line) {
        assertWarnsAndAsks(line, "6M means minutes, not months");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put b/k v --ttl 6m", "put b/k v --ttl 6MS", "put b/k ttl=6M --timeout 1M"})
    void otherDurationsNeedNoQuestion(String line) {
        assertThat(answer(line, "").code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"set b siblings=lww", "create b siblings=merge"})
    void aPermanentSettingThatDiscardsSiblingsNamesThemAndNeedsConsent(String arguments) {
        on("GET /v1/kv/b", SIBLINGS);
        node.on("PATCH /v1/buckets/b", 409, Map.of(), "{\"type\":\"x/conflict\",\"code\":\"consent-required\"}");
        String line = "bucket " + arguments;

        for (Result refused : List.of(run(line), answer(line, "n\n"))) {
            assertThat(refused.code()).isEqualTo(ExitCodes.USAGE);
            assertThat(refused.err()).contains("1 of the first 2 keys have siblings, such as two", "--yes");
        }
        assertThat(consents()).isZero();

        answer(line, "y\n");
        assertThat(consents()).isEqualTo(1);
        on("PATCH /v1/buckets/b", "{}");
        assertThat(run(line + " --yes").code()).isZero();
        assertThat(consents()).isEqualTo(2);
    }

    private long consents() {
        return node.requests.stream()
                .filter(request -> request.line().contains("discardSiblings=true"))
                .count();
    }

    @Test
    void aSettingThatTheNodeAcceptsNeedsNoQuestion() {
        assertThat(answer("bucket set b siblings=lww", "").code()).isZero();
        assertThat(consents()).isZero();
    }

    @Test
    void aSecondBenchmarkKeepsTheOtherSettingsOfItsBucket() {
        String settings = "{'bucket':'b','siblings':'lww','ttl':'3600000ms','w':1}";
        on("GET /v1/buckets", "{'buckets':[" + settings + "]}");
        on("GET /v1/buckets/b", settings);

        run("bench --bucket b --keys 1 --seconds 100ms");

        assertThat(node.requests)
                .extracting(FakeNode.Request::line)
                .isNotEmpty()
                .doesNotContain("PUT /v1/buckets/b");
    }
}
