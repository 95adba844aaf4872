package io.gramme.node.replication.handoff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.store.causality.ActorMarker;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.causality.ValueBytes;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class HintRecordTest {
    private static final KeyRecord RECORD = HandoffNode.record(3, "v");
    private static final HintDeliveryState STATE =
            new HintDeliveryState(NodeSet.of(300, 2, 3), NodeSet.of(0, 4095), 2, 1_767_225_600_000L);

    private static HintRecord hint() {
        return new HintRecord(
                STATE, ValueBytes.of(RecordCodec.encodeStored(new StoredRecord(new ActorMarker(7, 9), RECORD))));
    }

    @Test
    void theDeliveryStateMatchesItsGoldenBytes() {
        HintRecord minimal = new HintRecord(STATE, ValueBytes.of(new byte[] {(byte) 0xab}));
        assertThat(HexFormat.of().formatHex(minimal.encode()))
                .isEqualTo("01" + "80d0eab6b733" + "02" + "030200a802" + "0200fe1f" + "ab");
    }

    @Test
    void survivesARoundTripWithItsMarker() throws MalformedRecordException {
        HintRecord decoded = HintRecord.decode(hint().encode());
        assertThat(decoded.state()).isEqualTo(STATE);
        assertThat(decoded.record()).isEqualTo(new StoredRecord(new ActorMarker(7, 9), RECORD));
        assertThat(HintRecord.stateOf(hint().encode())).isEqualTo(STATE);
    }

    @Test
    void rejectsEveryTruncation() {
        byte[] encoded = hint().encode();
        for (int length = 0; length < encoded.length; length++) {
            byte[] truncated = Arrays.copyOf(encoded, length);
            assertThatThrownBy(() -> HintRecord.decode(truncated).record())
                    .as("cut at %d", length)
                    .isInstanceOf(MalformedRecordException.class);
        }
    }

    @Test
    void rejectsAMalformedDeliveryState() {
        for (String malformedHex : new String[] {
            "02" + "00" + "00" + "0101" + "00", // another version
            "01" + "00" + "41" + "0101" + "00", // W of 65
            "01" + "00" + "00" + "00" + "00", // no target
            "01" + "00" + "00" + "0101" + "0101", // an owner acknowledged
            "01" + "00" + "00" + "0180" + "20" + "00", // node index 4096
            "01" + "00" + "00" + "02" + "ff1f" + "00" + "00", // 4095 and 4096
            "01" + "00" + "00" + "41" + "00", // 65 owners
            "01" + "8000" + "00" + "0101" + "00" // an overlong number
        }) {
            assertThatThrownBy(() -> HintRecord.stateOf(HexFormat.of().parseHex(malformedHex)))
                    .as(malformedHex)
                    .isInstanceOf(MalformedRecordException.class);
        }
    }
}
