package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Imports duplicate keys, changed records and an oversized document into real nodes, and checks the stored values. */
final class ImportScenarios {
    private static final int KEY_COUNT = 50;

    private final String endpoint;
    private final Path dir;

    ImportScenarios(String endpoint, Path dir) {
        this.endpoint = endpoint;
        this.dir = dir;
    }

    void run() throws IOException {
        for (String setting : List.of("keep", "lww", "merge")) {
            runOk("bucket set load-" + setting + " siblings=" + setting);
            checkLastRecordWins("load-" + setting, "");
        }
        checkLastRecordWins("load-strong", " --strong");
        checkLastRecordWins("load-items", " --sort-field id");
        checkRepeatAfterAConflictAndAClear();
        checkOversizedDocument();
        checkSiblingsInABucketThatRequiresContexts();
    }

    private void checkLastRecordWins(String bucket, String option) throws IOException {
        String command = "import " + dir.resolve("load.csv") + " --key-field id --bucket " + bucket + option;
        writeCsv("second");
        assertThat(runOk(command)).startsWith(KEY_COUNT + " values written").contains(KEY_COUNT + " duplicates");
        assertThat(runOk(command)).startsWith("0 values written");
        assertStored(bucket, "second");

        writeCsv("third");
        if (!bucket.equals("load-lww")) {
            assertThat(runCli(command).code()).isEqualTo(ExitCodes.CONFLICT);
            assertStored(bucket, "second");
            command += " --replace";
        }
        assertThat(runOk(command)).contains(KEY_COUNT + " values replaced");
        assertStored(bucket, "third");
    }

    private void checkRepeatAfterAConflictAndAClear() throws IOException {
        String command = "import " + dir.resolve("load.csv") + " --key-field id --bucket load-cleared";
        writeCsv("second");
        runOk("put load-cleared/k30 other");
        assertThat(runCli(command).code()).isEqualTo(ExitCodes.CONFLICT);
        runOk("clear load-cleared -y");
        runOk(command);
        assertStored("load-cleared", "second");
    }

    private void writeCsv(String lastValue) throws IOException {
        String rows = IntStream.range(0, KEY_COUNT)
                .mapToObj(i -> "k" + i + ",first\nk" + i + "," + lastValue + "\n")
                .collect(Collectors.joining());
        Files.writeString(dir.resolve("load.csv"), "id,v\n" + rows);
    }

    private void assertStored(String bucket, String value) {
        assertThat(runOk("export " + bucket).lines())
                .hasSize(KEY_COUNT)
                .allSatisfy(line -> assertThat(line).containsOnlyOnce("\"v\":").contains(value));
    }

    /** Concurrent patches can produce a document with more fields than a put accepts. */
    private void checkOversizedDocument() throws IOException {
        String fields =
                IntStream.range(0, 4_097).mapToObj(i -> "\"f" + i + "\":0").collect(Collectors.joining(","));
        Path file = Files.writeString(
                dir.resolve("large.ndjson"),
                "{\"key\":\"large\",\"value\":{" + fields + "}}\n{\"key\":\"small\",\"value\":1}\n");
        Result result = runCli("import " + file + " --bucket load-merge --outstanding 1");
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("line 1: ", "the import is incomplete");
        assertThat(runOk("get load-merge/small")).isEqualTo("1");
    }

    private void checkSiblingsInABucketThatRequiresContexts() throws IOException {
        runOk("bucket set load-guarded requireContext=true");
        Path file = Files.writeString(
                dir.resolve("siblings.ndjson"),
                "{\"key\":\"k\",\"siblings\":[{\"value\":1},{\"value\":2},{\"value\":3}]}\n");
        String command = "import " + file + " --bucket load-guarded";
        assertThat(runOk(command)).startsWith("3 values written");
        assertThat(runOk(command)).startsWith("0 values written, 3 skipped");
        assertThat(Json.read(runOk("export load-guarded")).findValuesAsText("value"))
                .containsExactlyInAnyOrder("1", "2", "3");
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
