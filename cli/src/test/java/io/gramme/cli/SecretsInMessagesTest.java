package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Credentials;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jline.reader.History;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret in the wrong place is an error, and the error does not repeat the secret. No node is contacted. */
class SecretsInMessagesTest {
    /** Occurs in every secret below. */
    private static final String MARKER = "c0ffee";

    private static final String CUSTOM_SECRET = "Zq7c0ffeeWv93kLmPx21";
    private static final String TOKEN = "gt_c0ffee0123456789ABCDEFGHIJKLMNOPQRSTUVWXY-_";
    private static final String HEX_SECRET = MARKER + "0".repeat(58);
    private static final String JOIN_CODE = "AQ" + "c0ffeeZ-_9".repeat(80);
    private static final String PRIVATE_KEY = "-----BEGIN PRIVATE KEY-----\nc0ffee\n-----END PRIVATE KEY-----";

    private String previousDirectory;

    @BeforeEach
    void useTemporaryProfiles(@TempDir Path dir) {
        previousDirectory = System.setProperty("gramme.dir", dir.toString());
    }

    @AfterEach
    void restoreProfiles() {
        if (previousDirectory == null) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", previousDirectory);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get a/b --tokn=OWN",
                "get a/b -tTOKEN",
                "get a/b TOKEN",
                "get a/b --token Bearer HEX",
                "get a/b -p TOKEN",
                "get a/b --timeout TOKEN",
                "get a/b -e ftp://user:OWN@127.0.0.1",
                "get a/b -e user:OWN@127.0.0.1:70700",
                "get a/b -e https://127.0.0.1:0 --cert=KEY",
                "get a/b -e http://127.0.0.1:0 -v --token OWN\nOWN",
                "get a/b -e http://127.0.0.1:0 --token OWN\u00e9",
                "CODE",
                "version CODE",
                "cert show -- KEY",
                "profile set p token=OWN",
                "profile set p token-file=HEX",
                "profile set p token-file=OWN",
                "profile set p key=KEY",
                "token revoke TOKEN -e http://127.0.0.1:0"
            })
    void errorsOmitTheSecret(String line) {
        InProcessCli.Result result = InProcessCli.run(Arrays.stream(line.split(" "))
                .map(word -> word.replace("OWN", CUSTOM_SECRET)
                        .replace("HEX", HEX_SECRET)
                        .replace("CODE", JOIN_CODE)
                        .replace("TOKEN", TOKEN)
                        .replace("KEY", PRIVATE_KEY))
                .toList());
        assertThat(result.code()).isNotZero();
        assertThat(result.out() + result.err()).doesNotContain(MARKER, "internal error", "no node responded");
    }

    @Test
    void profilesDoNotKeepThePasswordOfAUrl() {
        InProcessCli.run(Arrays.asList(
                "profile",
                "set",
                "p",
                "endpoints=https://me:" + CUSTOM_SECRET + "@a:1,b",
                "admin=me:" + CUSTOM_SECRET + "@a:2"));
        assertThat(InProcessCli.run(Arrays.asList("profile", "list")).out())
                .contains("https://a:1,b", "a:2")
                .doesNotContain(MARKER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\n", "%s\r\n", "\ufeff%s\r", " \t%s\u00a0"})
    void aTokenIsTrimmed(String template) {
        PrintStream nullStream = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        CliContext context = new CliContext(nullStream, nullStream);
        context.token = template.formatted(TOKEN);
        assertThat(context.target().token()).isEqualTo(TOKEN);
    }

    @Test
    void credentialsDoNotPrintTheToken() {
        assertThat(new Credentials(CUSTOM_SECRET, null, null, null).toString()).doesNotContain(MARKER);
    }

    @Test
    void theShellHistoryOmitsCommandsWithSecrets() {
        Shell.HistoryWithoutSecrets history = new Shell.HistoryWithoutSecrets();
        Stream.of("get a/b --token " + CUSTOM_SECRET, "join " + JOIN_CODE, "token list")
                .forEach(history::add);
        assertThat(history).extracting(History.Entry::line).containsExactly("token list");
    }
}
