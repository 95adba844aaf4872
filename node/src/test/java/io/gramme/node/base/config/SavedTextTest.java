package io.gramme.node.base.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.common.text.TextDecoding;
import io.gramme.node.base.config.ConfigResult.Loaded;
import io.gramme.node.base.config.ConfigResult.Rejected;
import io.gramme.node.base.config.ConfigSources.TextFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node's input files, in the forms in which editors save them. */
class SavedTextTest {
    private static final String SETTINGS = "# Zürich\ncluster:\n  name: demo\nnode:\n  name: n1\n";

    private static final String TOKENS =
            "- name: app\n  hash: sha256:" + "ab".repeat(32) + "\n  allow: [read, write]\n  buckets: [cart]\n";

    private static List<byte[]> savedVariants(String text) {
        String crlfText = text.replace("\n", "\r\n");
        return List.of(
                text.getBytes(StandardCharsets.UTF_8),
                crlfText.getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + crlfText).getBytes(StandardCharsets.UTF_8),
                ("\ufeff" + crlfText).getBytes(StandardCharsets.UTF_16LE),
                ("\ufeff" + crlfText).getBytes(StandardCharsets.UTF_16BE),
                crlfText.getBytes(StandardCharsets.UTF_16LE),
                (text + "\n\n").getBytes(StandardCharsets.UTF_8),
                text.strip().getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void loadsTheSameConfigurationSecretAndTokensHoweverTheyAreSaved() throws IOException {
        String secret = "a secret that is long enough for any cluster\n";
        for (int i = 0; i < savedVariants(SETTINGS).size(); i++) {
            Map<String, byte[]> files = Map.of(
                    "secret",
                    savedVariants(secret).get(i),
                    "tokens",
                    savedVariants(TOKENS).get(i));
            ConfigSources sources = new ConfigSources(
                    Optional.of(new TextFile(
                            "gramme.yaml",
                            TextDecoding.decode(savedVariants(SETTINGS).get(i)))),
                    Map.of(),
                    Map.of("cluster.secretFile", "secret", "auth.tokensFile", "tokens"),
                    name -> TextDecoding.decode(files.get(name)));
            ConfigResult result = ConfigLoader.load(sources);
            assertThat(result).as("variant " + i).isInstanceOf(Loaded.class);
            GrammeConfig config = ((Loaded) result).config();
            assertThat(config.cluster().name()).isEqualTo("demo");
            assertThat(config.cluster().secret().orElseThrow().bytes())
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo(secret.strip());
            assertThat(config.auth().tokens())
                    .extracting(GrammeConfig.Token::name)
                    .containsExactly("app");
        }
    }

    @Test
    void anotherEncodingIsRefusedWithItsLineAndTheRemedy() {
        byte[] windows1252Bytes = ("#\n" + SETTINGS.replace("demo", "é")).getBytes(Charset.forName("windows-1252"));
        assertThatThrownBy(() -> TextDecoding.decode(windows1252Bytes))
                .isInstanceOf(IOException.class)
                .hasMessage("line 2 is not valid UTF-8; save the text as UTF-8");
        assertThatThrownBy(() -> TextDecoding.decode(new byte[] {(byte) 0xff, (byte) 0xfe, 65, 0, 66}))
                .hasMessageContaining("line 1 is not valid UTF-16LE");
    }

    /** Spaces as copied from a web page: after a key, before its colon, as indentation, and with zero width. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster:\n  name:\u00a0demo\n",
                "cluster:\n  name\u00a0: demo\n",
                "cluster:\n\u00a0\u00a0name: demo\n",
                "# a\u00a0remark\ncluster: {\u200bname: demo}\n"
            })
    void reportsALookalikeSpaceWithItsPosition(String text) {
        ConfigResult result = ConfigLoader.load(
                new ConfigSources(Optional.of(new TextFile("gramme.yaml", text)), Map.of(), Map.of(), name -> ""));
        assertThat(result)
                .isInstanceOfSatisfying(
                        Rejected.class,
                        rejected -> assertThat(
                                        rejected.errors().get(rejected.errors().size() - 1))
                                .asString()
                                .startsWith("gramme.yaml:2: character ")
                                .contains("looks like a space but is not one (U+")
                                .endsWith("replace it with a space"));
    }

    @Test
    void decodesShortTextsUnchanged() throws IOException {
        for (String text : List.of("", "a", "ab", "é", "日本")) {
            assertThat(TextDecoding.decode(text.getBytes(StandardCharsets.UTF_8)))
                    .isEqualTo(text);
        }
    }
}
