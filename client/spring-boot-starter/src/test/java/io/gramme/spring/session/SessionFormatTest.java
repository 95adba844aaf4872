package io.gramme.spring.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SessionFormatTest {
    private static final StoredSession SESSION = new StoredSession(
            1,
            2,
            false,
            new LwwEntry(3, new byte[] {7, 7}),
            new LwwEntry(4, StoredSession.encodeSeconds(1800)),
            Map.of("user", new LwwEntry(5, new byte[] {9})),
            0,
            null);
    private static final byte[] GOLDEN = HexFormat.of()
            .parseHex("01" + "0000000000000001" + "0000000000000002" + "00"
                    + "0000000000000003" + "00000002" + "0707"
                    + "0000000000000004" + "00000008" + "0000000000000708"
                    + "00000001" + "00000004" + "75736572" + "0000000000000005" + "00000001" + "09");

    @Test
    void theFormatIsStable() {
        SessionFormat format = new SessionFormat();
        assertThat(format.encode(SESSION)).isEqualTo(GOLDEN);
        assertThat(format.encode(format.decode(GOLDEN, ""))).isEqualTo(GOLDEN);
        assertThat(format.decode(GOLDEN, "").timeoutSeconds()).isEqualTo(1800);
    }

    @Test
    void appendsALongerTimeoutWhereOlderReleasesIgnoreIt() {
        byte[] bytes = new SessionFormat().encode(SESSION.withAnnouncedTimeout(3600));
        assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(HexFormat.of().formatHex(GOLDEN) + "0000000000000e10");
        assertThat(new SessionFormat().decode(bytes, "").longestSeconds()).isEqualTo(3600);
        assertThat(new SessionFormat().decode(GOLDEN, "").longestSeconds()).isEqualTo(1800);
    }

    @Test
    void appendsTheIndexReceiptAfterTheLongestTimeout() {
        PrincipalIndexEntry receipt = new PrincipalIndexEntry("p", 6);
        byte[] bytes = new SessionFormat().encode(SESSION.withReceipt(receipt));
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(HexFormat.of().formatHex(GOLDEN) + "0000000000000708" + "0000000170" + "0000000000000006");
        assertThat(new SessionFormat().decode(bytes, "").receipt()).isEqualTo(receipt);
        assertThat(new SessionFormat().decode(GOLDEN, "").receipt()).isNull();
    }

    @Test
    void rejectsBytesThatAreNotASession() {
        for (int length = 0; length < GOLDEN.length; length++) {
            byte[] truncated = java.util.Arrays.copyOf(GOLDEN, length);
            assertThatThrownBy(() -> new SessionFormat().decode(truncated, ""))
                    .hasMessageContaining("not a valid session");
        }
        assertThatThrownBy(() -> new SessionFormat().decode(new byte[] {2}, "")).hasMessageContaining("format 2");
    }
}
