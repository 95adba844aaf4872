package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.setup.ClusterInventory.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A join code either reproduces the complete setup or is rejected with an error. */
@Tag("full")
class JoinCodePropertyTest {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

    private static NodeSetup realSetup;

    @BeforeAll
    static void createSetup() {
        List<Machine> machines = List.of(
                new Machine("db1.shop.example.org", "a"),
                new Machine("db2.shop.example.org", "b"),
                new Machine("db3.shop.example.org", "c"));
        CertificateAuthority authority = CertificateAuthority.create("Gramme shop", 3650, Instant.now());
        realSetup = ClusterInventory.create("shop", 7070, machines, authority).createSetup(1);
    }

    @Test
    void roundTripsAnySetup() {
        Random random = new Random(4711);
        for (int i = 0; i < 2_000; i++) {
            String code = JoinCode.encode(randomSetup(random));
            assertThat(JoinCode.encode(JoinCode.decode(code))).isEqualTo(code);
        }
    }

    @Test
    void carriesTheRegionWithAndWithoutSettings() {
        SharedSettings shared = new SharedSettings(new TreeMap<>(), new TreeMap<>(), List.of("node.weight"));
        for (NodeSetup setup :
                List.of(realSetup.withRegion("us"), realSetup.withRegion("us").with(shared))) {
            assertThat(JoinCode.decode(JoinCode.encode(setup)))
                    .usingRecursiveComparison()
                    .isEqualTo(setup);
        }
    }

    private static NodeSetup randomSetup(Random random) {
        List<String> initialMembers = new ArrayList<>();
        for (int i = 0; i < 1 + random.nextInt(64); i++) {
            initialMembers.add("db" + i + "." + random.nextInt());
        }
        NodeSetup.Cluster cluster = new NodeSetup.Cluster(
                "shop" + random.nextInt(),
                1 + random.nextInt(65_535),
                initialMembers,
                bytes(random, 32),
                bytes(random, 32),
                bytes(random, random.nextInt(900)));
        return new NodeSetup(
                cluster,
                "n" + random.nextInt(64),
                "z" + random.nextInt(),
                "fd00::" + random.nextInt(9999),
                bytes(random, random.nextInt(900)),
                bytes(random, Keys.SCALAR_BYTES));
    }

    private static byte[] bytes(Random random, int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void aRealCodeIsOneShortToken() {
        String code = JoinCode.encode(realSetup);
        assertThat(JoinCode.decode(code)).usingRecursiveComparison().isEqualTo(realSetup);
        assertThat(code).hasSizeLessThan(1_500).matches("[A-Za-z][A-Za-z0-9_-]+");
    }

    /** The code belongs to a discarded cluster on loopback addresses. */
    @Test
    void readsACodeOfRelease030() throws IOException {
        NodeSetup setup = JoinCode.decode(Files.readString(Path.of("src/test/resources/join-code-0.3.0.txt")));
        assertThat(List.of(setup.cluster().name(), setup.name(), setup.zone(), setup.host()))
                .containsExactly("shop", "n2", "b", "127.0.0.2");
        assertThat(setup.cluster().initialMembers()).containsExactly("127.0.0.1", "127.0.0.2", "127.0.0.3");
        assertThat(setup.cluster().token()).hasSize(32);
        assertThat(setup.shared().isEmpty()).isTrue();
    }

    @Test
    void rejectsACodeThatWouldWriteAnUnknownFile() {
        SharedSettings shared =
                new SharedSettings(new TreeMap<>(), new TreeMap<>(Map.of("../other", "text")), List.of());
        assertThatThrownBy(() -> JoinCode.decode(JoinCode.encode(realSetup.with(shared))))
                .hasMessageContaining("unknown file");
    }

    @Test
    void carriesAThousandTokensAndReportsSettingsThatAreTooLarge() {
        Random random = new Random(1);
        StringBuilder tokens = new StringBuilder();
        for (int i = 0; i < 1000; i++) {
            tokens.append(
                    "- {name: t" + i + ", hash: 'sha256:" + SetupFiles.hex(bytes(random, 32)) + "', allow: [read]}\n");
        }
        SharedSettings shared = new SharedSettings(
                new TreeMap<>(), new TreeMap<>(Map.of(SetupFiles.TOKENS_FILE, tokens.toString())), List.of());
        assertThat(JoinCode.decode(JoinCode.encode(realSetup.with(shared))).shared())
                .isEqualTo(shared);
        shared.files().put(SetupFiles.CLIENT_CA_FILE, SetupFiles.hex(bytes(random, 40_000)));
        assertThatThrownBy(() -> JoinCode.encode(realSetup.with(shared)))
                .hasMessageContaining("too large for a join code");
    }

    @Test
    void reportsEveryPrefixAsTruncated() {
        String code = JoinCode.encode(realSetup);
        for (int length = 0; length < code.length(); length++) {
            String prefix = code.substring(0, length);
            assertThatThrownBy(() -> JoinCode.decode(prefix))
                    .as("%d characters", length)
                    .isInstanceOf(CommandFailure.class)
                    .hasMessageMatching(
                            ".*(truncated: " + length + " of " + code.length() + "|invalid or truncated join code).*");
        }
    }

    @Test
    void detectsAChangeAtEveryPosition() {
        assertDetectsChanges("Az7_");
        String code = JoinCode.encode(realSetup);
        assertThatThrownBy(() -> JoinCode.decode(code + "A")).hasMessageContaining("damaged");
        assertThatThrownBy(() -> JoinCode.decode("\u201c" + code)).hasMessageContaining("invalid join code");
    }

    @Test
    @Tag("slow")
    void detectsEveryReplacementCharacter() {
        assertDetectsChanges(ALPHABET);
    }

    private static void assertDetectsChanges(String replacements) {
        String code = JoinCode.encode(realSetup);
        for (int position = 0; position < code.length(); position++) {
            for (char replacement : replacements.toCharArray()) {
                if (replacement != code.charAt(position)) {
                    String changed = code.substring(0, position) + replacement + code.substring(position + 1);
                    assertThatThrownBy(() -> JoinCode.decode(changed))
                            .as("%s at %d", replacement, position)
                            .isInstanceOf(CommandFailure.class)
                            .hasMessageMatching(".*(damaged|is truncated).*");
                }
            }
        }
    }

    @Test
    void ignoresCharactersThatATerminalAdds() {
        String code = JoinCode.encode(realSetup);
        String wrapped = code.substring(0, 80) + "\n" + code.substring(80) + "\r\n";
        assertThat(JoinCode.encode(JoinCode.decode(wrapped))).isEqualTo(code);
        assertThat(JoinCode.encode(JoinCode.decode("  gramme join " + code))).isEqualTo(code);
    }
}
