package io.gramme.chaos.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PacketCaptureTest {
    private final PacketCapture capture = new PacketCapture();

    private void scanFrame(String frame) {
        byte[] bytes = (frame + "a secret").getBytes(StandardCharsets.UTF_8);
        // Bytes after the end of the frame must be ignored.
        capture.scan(bytes, frame.length());
    }

    @Test
    void findsStringsAtAnyOffsetWithinTheFrame() {
        capture.searchFor(List.of("a secret", "a sea", "ab"));
        scanFrame("a secret");
        scanFrame("..a sea secret, a secret");
        scanFrame("a secre");
        scanFrame("aab");
        assertThat(capture.counts()).isEqualTo(Map.of("a secret", 2L, "a sea", 1L, "ab", 1L));
    }

    @Test
    void replacesEarlierSearchStrings() {
        capture.searchFor(List.of("one"));
        scanFrame("one");
        capture.searchFor(List.of("two"));
        scanFrame("one two");
        assertThat(capture.counts()).isEqualTo(Map.of("two", 1L));
    }
}
