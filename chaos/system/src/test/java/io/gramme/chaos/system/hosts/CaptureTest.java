package io.gramme.chaos.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CaptureTest {
    private final Capture capture = new Capture();

    private void cross(String frame) {
        byte[] bytes = (frame + "a secret").getBytes(StandardCharsets.UTF_8);
        // Bytes after the end of the frame must be ignored.
        capture.scan(bytes, frame.length());
    }

    @Test
    void findsStringsAtAnyOffsetWithinTheFrame() {
        capture.searchFor(List.of("a secret", "a sea", "ab"));
        cross("a secret");
        cross("..a sea secret, a secret");
        cross("a secre");
        cross("aab");
        assertThat(capture.seen()).isEqualTo(Map.of("a secret", 2L, "a sea", 1L, "ab", 1L));
    }

    @Test
    void replacesEarlierSearchStrings() {
        capture.searchFor(List.of("one"));
        cross("one");
        capture.searchFor(List.of("two"));
        cross("one two");
        assertThat(capture.seen()).isEqualTo(Map.of("two", 1L));
    }
}
