package io.gramme.node.replication.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Epoch;
import java.io.IOException;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SavedReportsTest {
    private static final byte[] GOLDEN = HexFormat.of().parseHex("010104904e0101c80101");

    @Test
    void keepsItsFormatAndTheAgeOfEachReport() throws IOException {
        LagReport report = new LagReport(Epoch.FIRST, 9, true, List.of(new Lag(1, 200, true, new BitSet())));
        assertThat(SavedReports.encode(Map.of(4, new NodeReport(report, 77, 10_000, 5))))
                .isEqualTo(GOLDEN);

        NodeReport loaded = SavedReports.decode(GOLDEN, 500, 13_000).get(4);

        assertThat(loaded.isSaved()).isTrue();
        assertThat(loaded.polledMillis()).isEqualTo(-2_500);
        assertThat(loaded.completeUntilMillis(1)).isEqualTo(9_800);
        assertThat(loaded.report().epoch()).isEqualTo(Epoch.NONE);
    }

    @Test
    void rejectsTruncatedContent() {
        for (int length = 0; length < GOLDEN.length; length++) {
            byte[] truncated = Arrays.copyOf(GOLDEN, length);
            assertThatIOException().isThrownBy(() -> SavedReports.decode(truncated, 0, 0));
        }
    }
}
