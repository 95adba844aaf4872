package io.gramme.cli.importer;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the import of gzip files, which may consist of several members. */
class CompressedImportIT {
    @TempDir
    Path dir;

    private static byte[] gzip(String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(ISO_8859_1));
        }
        return bytes.toByteArray();
    }

    /** A file of a start, many copies of a member, and an end. */
    private Path write(String start, byte[] member, int copies, byte[] end) throws IOException {
        Path file = dir.resolve("data.gz");
        try (OutputStream out = Files.newOutputStream(file)) {
            out.write(gzip(start));
            for (int i = 0; i < copies; i++) {
                out.write(member);
            }
            out.write(end);
        }
        return file;
    }

    private static Result dryRun(Path file) {
        return InProcessCli.run(List.of("import", file.toString(), "--dry-run", "--bucket=b", "--row-numbers"));
    }

    @Test
    void readsEveryMember() throws IOException {
        Result result = dryRun(write("name\n", gzip("Café\n"), 3_000, gzip("")));
        assertThat(result.out()).startsWith("b/1  {\"name\":\"Café\"}");
        assertThat(result.err()).contains("3000 of 3000 records");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3})
    void readsAFileWhoseLastMemberHasRecords(int furtherMembers) throws IOException {
        Result result = dryRun(write("name\na\nb\n", gzip("c\n"), furtherMembers, new byte[0]));
        assertThat(result.err()).contains("%1$d of %1$d records".formatted(2 + furtherMembers));
        assertThat(result.code()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12, 20})
    void refusesAFileThatEndsWithinAMember(int lastBytes) throws IOException {
        Result result = dryRun(write("name\n", gzip("a\n"), 1, Arrays.copyOf(gzip("last\n"), lastBytes)));
        assertThat(result.err()).contains("damaged or incomplete");
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
    }

    /** The last member has the same trailer as the one before the damage, as in concatenated files of bgzip. */
    @ParameterizedTest
    @ValueSource(strings = {"", "a\n"})
    void refusesADamagedHeaderBetweenEqualMembers(String text) throws IOException {
        byte[] damaged = gzip("lost\n");
        damaged[0] = 'X';
        Path file = write("name\nfirst\n", gzip(text), 1, damaged);
        Files.write(file, gzip(text), StandardOpenOption.APPEND);
        Result result = dryRun(file);
        assertThat(result.err()).contains("damaged or incomplete");
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
    }

    /** The file's end is damaged, so an import that read that far would report another error. */
    @ParameterizedTest
    @ValueSource(strings = {"a,b\n1,\"", "{\"a\":\""})
    void refusesAnExpandingRecordWithoutReadingAllOfIt(String start) throws IOException {
        Result result = dryRun(write(start, gzip("x".repeat(1 << 20)), 64, new byte[] {0x1f}));
        assertThat(result.err()).contains("the record is longer than 16 MiB");
    }

    @Test
    void refusesInvalidTextAfterTheCheckedStart() throws IOException {
        Result result = dryRun(write("a\n", gzip("x".repeat(1 << 19) + "\n"), 34, gzip("Café\n")));
        assertThat(result.err()).contains("is not valid in the file's encoding", "--encoding");
    }

    @Test
    void readsAFileThatExpandsBeyondTheHeap() throws IOException, InterruptedException {
        Path file = write("a,b\n", gzip(("x".repeat(2_000) + ",1\n").repeat(1_000)), 25, gzip(""));
        assertThat(dryRunInOwnProcess(file, "24m")).contains("25000 of 25000 records");
    }

    @Test
    void refusesARecordThatWouldFillTheHeapAsJson() throws IOException, InterruptedException {
        Path file = write("a,b\n1,", gzip("\1".repeat(1 << 20)), 7, gzip("\n"));
        assertThat(dryRunInOwnProcess(file, "96m")).contains("exceeds 8 MiB as JSON");
    }

    private String dryRunInOwnProcess(Path file, String heap) throws IOException, InterruptedException {
        Path log = dir.resolve("log");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + heap,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "import",
                        file.toString(),
                        "--dry-run",
                        "--bucket=b",
                        "--row-numbers")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            process.waitFor();
            return Files.readString(log, ISO_8859_1);
        } finally {
            process.destroyForcibly();
        }
    }
}
