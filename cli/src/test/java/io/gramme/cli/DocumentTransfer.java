package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Exports and imports documents on real nodes, and checks exact values, which the golden files mask. */
final class DocumentTransfer {
    private static final String FIELDS = "\"big\":9007199254740993,\"price\":1.10,\"tiny\":1E-400";

    private final String endpoint;
    private final Path dir;

    DocumentTransfer(String endpoint, Path dir) {
        this.endpoint = endpoint;
        this.dir = dir;
    }

    void run() throws IOException {
        runOk("bucket set docs siblings=merge");
        runOk("bucket set docs-copy siblings=merge");
        assertThat(runOk("inc docs/hits 7 --ttl 5h --w 3")).isEqualTo("7\n");
        assertThat(runOk("inc docs/hits -2 --w 3")).isEqualTo("5\n");
        runOk("patch docs/post --merge '{" + FIELDS + "}' --add /to=b --add /to=a --inc /views=3");
        runOk("patch docs/post --sort item --add =x");
        String file = dir.resolve("docs.ndjson").toString();
        runOk("export docs " + file);

        assertThat(runOk("import " + file + " --bucket docs-copy --w 3")).startsWith("3 values written, 0 skipped");
        assertThat(runOk("import " + file + " --bucket docs-copy")).startsWith("0 values written, 3 skipped");
        assertThat(runOk("import " + file)).startsWith("0 values written, 3 skipped");
        checkCopy("docs-copy");
        checkOverwriteOptions(file);

        Result beforeBucketSetup = runCli("import " + file + " --bucket docs-late --w 3");
        assertThat(beforeBucketSetup.code()).isZero();
        assertThat(beforeBucketSetup.err()).containsOnlyOnce("gramme bucket set docs-late siblings=merge");
        runOk("bucket set docs-late siblings=merge --yes");
        checkCopy("docs-late");
        checkHandwrittenLines();
    }

    private void checkCopy(String bucket) throws IOException {
        assertThat(runOk("get " + bucket + "/post")).isEqualTo("{" + FIELDS + ",\"to\":[\"a\",\"b\"],\"views\":3}");
        assertThat(runOk("patch " + bucket + "/post --remove /to=a --add /to=c --inc /views=1"))
                .isEqualTo("{" + FIELDS + ",\"to\":[\"b\",\"c\"],\"views\":4}\n");
        assertThat(runOk("get " + bucket + "/post --sort item")).isEqualTo("[\"x\"]");
        assertThat(runOk("inc " + bucket + "/hits")).isEqualTo("6\n");
        assertThat(Duration.between(expiry("docs"), expiry(bucket)).abs()).isLessThan(Duration.ofMinutes(10));
    }

    private Instant expiry(String bucket) throws IOException {
        String json = runOk("get " + bucket + "/hits -o json");
        return Instant.parse(Json.read(json).at("/siblings/0/expires").asText());
    }

    private void checkOverwriteOptions(String file) {
        String command = "import " + file + " --bucket docs-copy";
        Result refused = runCli(command);
        assertThat(refused.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(refused.err()).contains("the document already has a different value", "--replace");
        runOk(command + " --skip-existing");
        assertThat(runOk("get docs-copy/hits")).isEqualTo("6");
        runOk(command + " --replace");
        assertThat(runOk("get docs-copy/hits")).isEqualTo("5");
    }

    private void checkHandwrittenLines() throws IOException {
        String reordered = "\"text\":\"{ \\\"b\\\": 1.10, \\\"a\\\": 2 }\"";
        assertThat(importLine(reordered).out()).startsWith("1 values written");
        assertThat(importLine(reordered).out()).startsWith("0 values written, 1 skipped");
        assertThat(importLine("\"value\":{\"a\":2,\"b\":1.1}").err()).contains("a different value");
        assertThat(importLine("\"siblings\":[{\"value\":1},{\"value\":2}]").err())
                .contains("line 1: the line has 2 siblings");
        assertThat(importLine("\"text\":\"words\"").err()).contains("invalid-patch", "siblings=merge afterwards");
        assertThat(runOk("get docs/typed")).isEqualTo("{\"a\":2,\"b\":1.10}");
    }

    private Result importLine(String value) throws IOException {
        String line = "{\"bucket\":\"docs\",\"key\":\"typed\"," + value + "}\n";
        return runCli("import " + Files.writeString(dir.resolve("line.ndjson"), line));
    }

    private String runOk(String command) {
        Result result = runCli(command);
        assertThat(result.code()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private Result runCli(String command) {
        List<String> args = new ArrayList<>(ShellWords.of(command));
        args.addAll(List.of("-e", endpoint, "--timeout", "20s"));
        return InProcessCli.run(args);
    }
}
