package io.gramme.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.InProcessCli;
import io.gramme.cli.Shell;
import io.gramme.cli.ShellWords;
import io.gramme.cli.data.BucketCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How command-line arguments and shell lines are parsed. */
class ArgumentBytesTest {
    @TempDir
    Path dir;

    @Test
    void explainsHowToPassAValueThatLooksLikeAnOption() {
        InProcessCli.Result result = InProcessCli.run(List.of("put", "u/o", "-x"));
        assertThat(result.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err()).contains("unknown option '-x'").contains("gramme put ... -- -x");
    }

    @Test
    void preservesEveryByte() {
        Random random = new Random(19);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = new byte[random.nextInt(12)];
            random.nextBytes(bytes);
            assertThat(ArgumentBytes.bytes(ArgumentBytes.decode(ByteBuffer.wrap(bytes))))
                    .isEqualTo(bytes);
        }
        byte[] validUtf8 = "caf\u00e9 \ud83d\ude00".getBytes(StandardCharsets.UTF_8);
        assertThat(ArgumentBytes.decode(ByteBuffer.wrap(validUtf8))).isEqualTo("caf\u00e9 \ud83d\ude00");
        assertThat(ArgumentBytes.bytes("caf\u00e9 \ud83d\ude00")).isEqualTo(validUtf8);
    }

    @Test
    void readsUndecodableArgumentsFromTheKernel() throws IOException {
        Path commandLine = dir.resolve("cmdline");
        Files.write(commandLine, "java\0-jar\0x\0put\0t/caf\u00e9\0\0".getBytes(StandardCharsets.UTF_8));
        assertThat(ArgumentBytes.readFromKernel(new String[] {"put", "t/caf\ufffd\ufffd", ""}, commandLine))
                .containsExactly("put", "t/caf\u00e9", "");
        assertThatThrownBy(() -> ArgumentBytes.readFromKernel(new String[] {"t/caf\ufffd"}, dir.resolve("none")))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("UTF-8");
        assertThat(ArgumentBytes.decodeArguments("put", "t/k")).containsExactly("put", "t/k");
    }

    @Test
    void rejectsADurationWithoutAUnit() {
        InProcessCli.Result result = InProcessCli.run(List.of("get", "u/o", "--timeout", "5"));
        assertThat(result.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(result.err())
                .contains("'--timeout'")
                .contains("'5' is not a valid duration, such as 500ms, 2s or 1m: the unit is missing");
    }

    @Test
    void secondsMayBeFractionalAndOmitTheUnit() {
        AmountConverters.Seconds seconds = new AmountConverters.Seconds();
        assertThat(List.of(seconds.convert("0.5"), seconds.convert("10"), seconds.convert("1 min")))
                .containsExactly(0.5, 10.0, 60.0);
    }

    /** The printed form can be used as input again. */
    @Test
    void acceptsCommonSpellingsOfBucketSettings() {
        assertThat(BucketCommand.document(
                        List.of("r= 2", "w=-", "pw=", "sloppy=Yes", "siblings=LWW", "ttl=1.5 h", "maxValueBytes=64KB")))
                .hasToString("{\"r\":2,\"w\":null,\"pw\":null,\"sloppy\":true,\"siblings\":\"lww\","
                        + "\"ttl\":\"90m\",\"maxValueBytes\":65536}");
    }

    /** Shell lines and the arguments that they are split into, each in brackets. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "put t/k ''                 |[put][t/k][]",
                "put t/k \"\"               |[put][t/k][]",
                "put t/k 'two  words'       |[put][t/k][two  words]",
                "put t/k \"{\\n}\"          |[put][t/k][{\\n}]",
                "put t/k {\"a\":\"b\"}      |[put][t/k][{\"a\":\"b\"}]",
                "put t/k '{\"a\": \"b c\"}' |[put][t/k][{\"a\": \"b c\"}]",
                "put t/k it's               |[put][t/k][it's]",
                "put t/k 'it'\"'\"'s'       |[put][t/k][it's]",
                "put t/k 'a'\"b\"           |[put][t/k][ab]",
                "put t/k C:\\temp\\         |[put][t/k][C:\\temp\\]",
                "put t/k #5 !! $x @y        |[put][t/k][#5][!!][$x][@y]",
                "put t/k --file=\"my file\" |[put][t/k][--file=my file]",
                "put t/k a=\"b\"            |[put][t/k][a=\"b\"]",
                "  put\tt/k  v              |[put][t/k][v]"
            })
    void splitsAShellLineIntoArguments(String row) {
        String[] columns = row.split(" *\\|", 2);
        assertThat(ShellWords.of(columns[0]))
                .isEqualTo(Arrays.asList(
                        columns[1].substring(1, columns[1].length() - 1).split("\\]\\[", -1)));
    }

    @Test
    void rejectsAnUnclosedQuote() {
        assertThatThrownBy(() -> ShellWords.of("put t/k 'open"))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("'open is not closed");
    }

    @Test
    void prependsShellOptionsUnlessTheCommandOverridesThem() {
        List<String> args = List.of("put", "t/k", "--", "-e");
        assertThat(Shell.with(args, "URL", "-e", "--endpoints")).containsExactly("-e", "URL", "put", "t/k", "--", "-e");
        assertThat(Shell.with(args, "", "-e", "--endpoints")).isEqualTo(args);
        assertThat(Shell.with(args, null, "-e", "--endpoints")).isEqualTo(args);
        for (String override : List.of("-e", "-eURL", "--endpoints", "--endpoints=URL")) {
            List<String> overridingArgs = List.of("get", "t/k", override);
            assertThat(Shell.with(overridingArgs, "URL", "-e", "--endpoints")).isEqualTo(overridingArgs);
        }
    }
}
