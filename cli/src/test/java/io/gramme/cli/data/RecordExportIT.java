package io.gramme.cli.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests exports of bare records and compressed exports. In the samples, ` stands for ". */
class RecordExportIT {
    private static final String LIST = "GET /v1/kv/b";

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", dir.resolve("home").toString());
        node = new FakeNode().on("GET /v1/ring", 200, Map.of(), "{}");
    }

    @AfterEach
    void stop() {
        node.close();
        System.clearProperty("gramme.dir");
    }

    private static String expand(String sample) {
        return sample.replace('`', '"');
    }

    private static String entry(String key, String... values) {
        return Stream.of(values)
                .map(value -> "{`value`:" + value + "}")
                .collect(Collectors.joining(",", "{`key`:`" + key + "`,`siblings`:[", "]}"));
    }

    private void givenKeys(String... entries) {
        node.on(LIST, 200, Map.of(), expand("{`keys`:[" + String.join(",", entries) + "]}"));
    }

    private Result export(String... options) {
        List<String> args = new ArrayList<>(List.of("export", "b", "--no-items", "-e", node.address()));
        args.addAll(List.of(options));
        return InProcessCli.run(args);
    }

    private static String gunzip(Path file) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(file), 1 << 16)) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    @Test
    void writesAColumnForEveryFieldOfAnyRecord() throws IOException {
        givenKeys(
                entry("1", "{`id`:1, `n`:1.10,`s`:`a,\\`b\\`\\n`}"),
                entry("b", "{`id`:`b`,`s`:``,`n`:null,`late`:{`x`: [1E400,true]}}"));
        export(dir.resolve("out.CSV").toString());
        assertThat(Files.readString(dir.resolve("out.CSV"))).isEqualTo(expand("""
                `id`,`n`,`s`,`late`
                1,1.10,`a,``b``
                `,
                `b`,,``,`{``x``:[1E400,true]}`
                """));
    }

    @Test
    void addsColumnsForNamesAndValuesThatAreNoFields() {
        givenKeys(
                entry("a", "{`_key`:7}"),
                "{`key`:`t`,`sort`:`s`,`siblings`:[{`text`:`12`}]}",
                "{`keyBase64`:`/w==`,`siblings`:[{`base64`:`/wA=`}]}");
        Result result = export("--records=tsv");
        assertThat(result.out()).isEqualTo(expand("""
                `_key`\t`_sort`\t`_value`\t`/_key`
                `a`\t\t\t7
                `t`\t`s`\t`12`\t
                `base64:/w==`\t\t`base64:/wA=`\t
                """));
        assertThat(result.err()).contains("1 values are not text");
    }

    @Test
    void writesEverySiblingAndWarns() {
        givenKeys(entry("a", "{`n`: 1}", "[2]"));
        Result result = export("--records=jsonl", "--quiet");
        assertThat(result.out()).isEqualTo(expand("{`n`:1}\n[2]\n"));
        assertThat(result.err()).contains(expand("1 keys, such as `a`, have siblings"));
    }

    @Test
    void selectsFieldsAndReportsOneThatNoRecordHas() {
        givenKeys(entry("a", "{`n`:1,`at`:{`xy`:[4,5.0]}}"));
        Result result = export("--records=jsonl", "--fields=_key,/at/xy/1,N");
        assertThat(result.out()).isEqualTo(expand("{`_key`:`a`,`/at/xy/1`:5.0,`N`:null}\n"));
        assertThat(result.err()).contains("no record has the field N;");
        assertThat(export("--fields=n").code()).isEqualTo(ExitCodes.USAGE);
        givenKeys();
        assertThat(export("--records=csv", "--fields=n").out()).isEqualTo(expand("`n`\n"));
    }

    @Test
    void protectsFormulasFromAReaderThatExpectsSemicolons() {
        givenKeys(entry("k", "{`t`:`x;=1+1;y\\n@z`}"));
        assertThat(export("--records=csv", "--fields=t").out()).isEqualTo(expand("`t`\n`x;'=1+1;y\n'@z`\n"));
    }

    @Test
    void addsTheKeyUnlessOneColumnHasAllKeys() {
        givenKeys(entry("a", "{`from`:`a`,`to`:`b`}"), entry("b", "{`from`:`a`,`to`:`b`}"));
        assertThat(export("--records=csv").out()).isEqualTo(expand("`_key`,`from`,`to`\n`a`,`a`,`b`\n`b`,`a`,`b`\n"));
    }

    @Test
    void reportsTextThatUtf8CannotHold() {
        givenKeys(entry("k", "{`s`:`a\\ud83d`}"));
        assertThat(export("--records=csv").err()).contains("1 cells have half of a surrogate pair");
    }

    @Test
    void aFieldOfTheElementsOfAnArrayIsAnArray() {
        givenKeys(entry("k", "{`items`:[{`sku`:`A`},7,{`sku`:`B`}]}"));
        assertThat(export("--records=jsonl", "--fields=/items/sku,/items/2/sku").out())
                .isEqualTo(expand("{`/items/sku`:[`A`,`B`],`/items/2/sku`:`B`}\n"));
    }

    @Test
    void protectsFormulasButNotNumbers() {
        givenKeys(entry("=k", "{`@h`:` =1+1`,`a`:-5,`b`:`-5`,`c`:`-5+A1`,`d`:`\\t1`}"));
        Result result = export("--records=csv");
        assertThat(result.out())
                .isEqualTo(expand("`_key`,`'@h`,`a`,`b`,`c`,`d`\n`'=k`,`' =1+1`,-5,`-5`,`'-5+A1`,`'\t1`\n"));
        assertThat(result.err()).contains("5 cells", "--keep-formulas");
        assertThat(export("--records=csv", "--keep-formulas").out())
                .isEqualTo(result.out().replace("'", ""));
    }

    @Test
    void boundsTheColumns() {
        givenKeys(entry(
                "a",
                IntStream.rangeClosed(0, 16_384)
                        .mapToObj(i -> "`f" + i + "`:0")
                        .collect(Collectors.joining(",", "{", "}"))));
        assertThat(export("--records=csv").err()).contains("more than 16384 different fields", "--fields");
        assertThat(export("--records=csv", "--fields=f7").out()).isEqualTo(expand("`f7`\n0\n"));
    }

    @Test
    void compressesRecordsAndAnEmptyExport() throws IOException {
        givenKeys(entry("a", "{`id`:`a`}"));
        export(dir.resolve("out.csv.gz").toString());
        assertThat(gunzip(dir.resolve("out.csv.gz"))).isEqualTo(expand("`id`\n`a`\n"));
        givenKeys();
        export(dir.resolve("empty.gz").toString());
        assertThat(gunzip(dir.resolve("empty.gz"))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"out.csv", "out.ndjson"})
    void replacesThePreviousFileOnlyWithACompleteExport(String name) throws IOException {
        Path file = Files.writeString(dir.resolve("previous"), "old");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        String link = Files.createSymbolicLink(dir.resolve(name), file).toString();

        node.on(LIST, 400, Map.of(), "{}");
        assertThat(export(link, "-y").code()).isNotZero();
        assertThat(file).hasContent("old");

        node.on(LIST, 200, Map.of("Gramme-Coverage", "partial"), expand("{`keys`:[]}"));
        assertThat(export(link, "-y").err()).contains("cannot be listed completely");
        assertThat(export(link, "-y", "--allow-partial").err()).contains("is unchanged");
        assertThat(file).hasContent("old");

        givenKeys(entry("a", "4711"));
        assertThat(export(link, "-y").code()).isZero();
        assertThat(file).content().contains("4711");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(dir.resolve("previous.partial")).doesNotExist();
    }

    @Test
    void refusesASecondExportToTheSameFile() throws IOException {
        Path file = dir.resolve("out.ndjson");
        givenKeys(entry("a", "1"));
        Closeable firstExport = ExportFile.of(file).lock();
        try (firstExport) {
            assertThat(export(file.toString()).err()).contains("another export is writing");
            assertThat(file).doesNotExist();
        }
        assertThat(export(file.toString()).code()).isZero();
        assertThat(dir).isDirectoryNotContaining("glob:**.partial*");
    }

    @Test
    void locksAndCreatesTheTargetOfADanglingLink() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("latest"), Path.of("new"));
        givenKeys(entry("a", "1"));
        Closeable firstExport = ExportFile.of(link).lock();
        try (firstExport) {
            assertThat(export(dir.resolve("new").toString()).err()).contains("another export is writing");
        }
        assertThat(export(link.toString()).code()).isZero();
        assertThat(link).isSymbolicLink().isNotEmptyFile();
    }

    @Test
    void resumesACompressedExport() throws IOException {
        Path file = dir.resolve("out.ndjson.gz");
        node.on(LIST, 200, Map.of(), expand("{`keys`:[" + entry("a", "1") + "],`cursor`:`C`}"))
                .enqueue(LIST, 400, Map.of(), "{}");
        assertThat(export(file.toString()).code()).isNotZero();
        givenKeys(entry("b", "2"));
        assertThat(export(file.toString()).err()).contains("resuming after 1 keys");
        assertThat(gunzip(file).lines()).hasSize(2).last().asString().contains(expand("`key`:`b`"));
    }

    @Test
    void emptiesAFileOnlyForAnEmptyBucketThatHasSettings() throws IOException {
        Path file = Files.writeString(dir.resolve("out.csv"), "old");
        givenKeys();
        node.on("GET /v1/buckets/b", 200, Map.of(), expand("{`bucket`:`b`,`n`:3,`ttl`:null}"));
        Result refused = export(file.toString(), "-y");
        assertThat(file).hasContent("old");
        assertThat(refused.err()).contains("neither keys nor settings", "is unchanged");
        assertThat(refused.code()).isEqualTo(ExitCodes.NOT_FOUND);

        node.on("GET /v1/strong/b", 200, Map.of(), expand("{`keys`:[{`key`:`s`}]}"));
        assertThat(export(file.toString(), "-y").err()).contains("has no key that matches --no-items");
        assertThat(file).hasContent("old");

        node.on("GET /v1/strong/b", 200, Map.of(), expand("{`keys`:[]}"));
        node.on("GET /v1/buckets/b", 200, Map.of(), expand("{`bucket`:`b`,`n`:3,`ttl`:`1h`}"));
        assertThat(export(file.toString(), "-y").code()).isZero();
        assertThat(file).isEmptyFile();
    }

    @Test
    void aBucketWithOnlyLocksLeavesTheFileUnchanged() throws IOException {
        Path file = Files.writeString(dir.resolve("out.ndjson"), "old");
        givenKeys();
        String lock = "{`key`:`l`,`siblings`:[{`contentType`:`application/vnd.gramme.lock`,`value`:{}}]}";
        node.on("GET /v1/strong/b", 200, Map.of(), expand("{`keys`:[" + lock + "]}"));

        Result refused = InProcessCli.run(List.of("export", "b", file.toString(), "-y", "-e", node.address()));

        assertThat(file).hasContent("old");
        assertThat(refused.code()).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(refused.err()).contains("neither keys nor settings");
        assertThat(dir).isDirectoryNotContaining("glob:**.partial*");
    }

    @Test
    void aKeyThatVanishesDuringTheExportLeavesTheFileUnchanged() throws IOException {
        Path file = Files.writeString(dir.resolve("out.ndjson"), "old");
        givenKeys("{`key`:`gone`}");

        assertThat(export(file.toString(), "-y").code()).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(file).hasContent("old");
    }

    @Test
    void aPrefixThatMatchesNothingLeavesTheFileUnchanged() throws IOException {
        Path file = Files.writeString(dir.resolve("out.csv"), "old");
        node.on("GET /v1/buckets/b", 200, Map.of(), expand("{`ttl`:`1h`}"));
        givenKeys(entry("a", "1"));
        node.onQuery(LIST, "prefix=x", expand("{`keys`:[]}"));

        Result refused = export(file.toString(), "-y", "--prefix=x");

        assertThat(file).hasContent("old");
        assertThat(refused.err()).contains("--prefix x", "is unchanged");
        assertThat(refused.code()).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(export(dir.resolve("new.csv").toString(), "--prefix=x").code())
                .isZero();
        for (int run = 0; run < 2; run++) {
            assertThat(export(dir.resolve("new.csv.gz").toString(), "-y", "--prefix=x")
                            .code())
                    .isZero();
            assertThat(export(dir.resolve("header.csv").toString(), "-y", "--prefix=x", "--fields=id")
                            .code())
                    .isZero();
        }
        assertThat(export(file.toString(), "-y", "--prefix=a").code()).isZero();
        assertThat(file).content().contains("_value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"out.jsonl", "out.XLSX", "out.jsonl.gz"})
    void warnsIfTheExtensionSuggestsAnotherFormat(String name) {
        givenKeys(entry("a", "1"));
        String file = dir.resolve(name).toString();
        assertThat(export(file).err()).contains("gets the export format", "--records");
        assertThat(export(file + ".ndjson").err()).doesNotContain("--records");
    }

    @Test
    void writesAByteOrderMarkOnRequest() {
        givenKeys(entry("a", "{`id`:`a`}"));
        assertThat(export("--records=csv", "--bom").out()).isEqualTo(expand("\ufeff`id`\n`a`\n"));
        assertThat(export("--records=jsonl", "--bom").code()).isEqualTo(ExitCodes.USAGE);
    }

    @Test
    void anInterruptedExportNamesItsPartialFile() throws IOException, InterruptedException {
        node.on(LIST, 200, Map.of(), expand("{`keys`:[],`cursor`:`endless`}"));
        Path err = dir.resolve("err");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Dgramme.dir=" + dir.resolve("home"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "export",
                        "b",
                        dir.resolve("out").toString(),
                        "--endpoints=" + node.address())
                .redirectError(err.toFile())
                .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> node.requests.stream()
                            .anyMatch(request -> request.line().contains("cursor=endless")));
            process.destroy();
            assertThat(process.waitFor()).isNotZero();
        } finally {
            process.destroyForcibly();
        }
        assertThat(Files.readString(err)).contains("out.partial", "to resume, run the command again");
    }
}
