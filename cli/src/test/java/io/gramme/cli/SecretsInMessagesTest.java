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
    private static final String MARK = "c0ffee";

    private static final String OWN = "Zq7c0ffeeWv93kLmPx21";
    private static final String TOKEN = "gt_c0ffee0123456789ABCDEFGHIJKLMNOPQRSTUVWXY-_";
    private static final String HEX = MARK + "0".repeat(58);
    private static final String CODE = "AQ" + "c0ffeeZ-_9".repeat(80);
    private static final String KEY = "-----BEGIN PRIVATE KEY-----\nc0ffee\n-----END PRIVATE KEY-----";

    private String directory;

    @BeforeEach
    void useTemporaryProfiles(@TempDir Path dir) {
        directory = System.setProperty("gramme.dir", dir.toString());
    }

    @AfterEach
    void restoreProfiles() {
        if (directory == null) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", directory);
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
        InProcess.Ran ran = InProcess.run(Arrays.stream(line.split(" "))
                .map(word -> word.replace("OWN", OWN)
                        .replace("HEX", HEX)
                        .replace("CODE", CODE)
                        .replace("TOKEN", TOKEN)
                        .replace("KEY", KEY))
                .toList());
        assertThat(ran.code()).isNotZero();
        assertThat(ran.out() + ran.err()).doesNotContain(MARK, "internal error", "no node responded");
    }

    @Test
    void profilesDoNotKeepThePasswordOfAUrl() {
        InProcess.run(Arrays.asList(
                "profile", "set", "p", "endpoints=https://me:" + OWN + "@a:1,b", "admin=me:" + OWN + "@a:2"));
        assertThat(InProcess.run(Arrays.asList("profile", "list")).out())
                .contains("https://a:1,b", "a:2")
                .doesNotContain(MARK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s\n", "%s\r\n", "\ufeff%s\r", " \t%s\u00a0"})
    void aTokenIsTrimmed(String form) {
        PrintStream none = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
        CliContext tool = new CliContext(none, none);
        tool.token = form.formatted(TOKEN);
        assertThat(tool.target().token()).isEqualTo(TOKEN);
    }

    @Test
    void credentialsDoNotPrintTheToken() {
        assertThat(new Credentials(OWN, null, null, null).toString()).doesNotContain(MARK);
    }

    @Test
    void theShellHistoryOmitsCommandsWithSecrets() {
        Shell.HistoryWithoutSecrets history = new Shell.HistoryWithoutSecrets();
        Stream.of("get a/b --token " + OWN, "join " + CODE, "token list").forEach(history::add);
        assertThat(history).extracting(History.Entry::line).containsExactly("token list");
    }
}
