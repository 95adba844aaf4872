package io.gramme.node.replication.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Epoch;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FeedCursorCodecTest {
    /** Consumers store cursors, so these bytes must stay readable. */
    @ParameterizedTest
    @CsvSource({"01, 0", "0203, 3"})
    void readsAndWritesTheGoldenBytes(String headerHex, int region) {
        byte[] bytes = HexFormat.of().parseHex(headerHex + "0001000000000005" + "6432" + "01" + "0401020800");

        FeedCursor cursor = FeedCursorCodec.decode(bytes);

        assertThat(cursor.region()).isEqualTo(region);
        assertThat(cursor.epoch()).isEqualTo(new Epoch(1, 5));
        assertThat(cursor.completeUntilMillis()).isEqualTo(100);
        assertThat(cursor.purgeHorizonMillis()).isEqualTo(50);
        assertThat(cursor.positions()).containsOnlyKeys(4);
        assertThat(FeedCursorCodec.encode(cursor)).isEqualTo(bytes);
    }
}
