package io.gramme.node.store.document;

import static io.gramme.node.store.document.DocumentReplica.idTag;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The stored and transmitted form of a document's entries. */
class DocumentCodecTest {
    private static final Dot DOT = new Dot(1, 1);
    private static final long HLC = HybridClock.of(1_000);
    private static final String VIEW = "{'m':-2,'s':['b','é']}";

    /** {@link #sample} as it was first written. Stored records must stay readable. */
    private static final String GOLDEN =
            "010081808080c58bc6d10102000001040100010400071100000101010007000000000000000100000000"
                    + "0000000000010201016e00ac0201016d0101100000000201000001000001010173095b2261222c226222"
                    + "5d10000000040100000100000401016d0201010111010001010000061000000002000000010000020101"
                    + "730422c3a9221100000003000005000001010300ac0211000000040000030101730322612200";

    private static final String GOLDEN_AT_LEVEL_5 =
            "010083808080c58bc6d1010200000108010001040009110000010103000ad4ef194b97641c3a080000000000"
                    + "000001000000000000000000010201016e00ac0201016d010100100000000203000001000001010173095b22"
                    + "61222c2262225d10000000040300000100000401016d02010101110000000502000ad383cbc68d20eac20800"
                    + "00000000000002000000000000000000010001000001011100000008010009019c84f3ef13d4574701000001"
                    + "050011010001010000061000000002000000010000020101730422c3a9221100000003000005000001010300"
                    + "ac0211000000040000030101730322612200";

    /** A record with every kind of entry. */
    private static KeyRecord sample() {
        return sample(5);
    }

    private static KeyRecord sample(int featureLevel) {
        DocumentReplica.SharedClock clock = new DocumentReplica.SharedClock();
        clock.featureLevel = featureLevel;
        DocumentReplica first = new DocumentReplica(0, clock);
        first.patch("{'merge':{'s':['a','b']},'inc':{'/n':300,'/m':-2}}", idTag(1))
                .fold();
        if (featureLevel >= 5) {
            first.patch("{'merge':{'t':1}}", idTag(2)).mergePatch("{'t':null}");
        }
        return new DocumentReplica(1, clock)
                .receive(first)
                .patch("{'merge':{'n':null},'remove':{'/s':['a']},'add':{'/s':['é']}}")
                .record();
    }

    private static byte[] encode(Sibling sibling) {
        return RecordCodec.encode(
                new KeyRecord(CausalContext.of(DOT, HLC), List.of(sibling), SiblingsMode.KEEP, List.of()));
    }

    private static Sibling sibling(DocumentEntry entry) {
        return Sibling.of(DOT, HLC, entry, 1_000, 0);
    }

    @Test
    void theFormatIsStable() throws MalformedRecordException {
        assertThat(sample().siblings().stream()
                        .map(each -> each.entry().getClass())
                        .distinct())
                .hasSameSizeAs(DocumentEntry.class.getPermittedSubclasses());
        assertThat(HexFormat.of().formatHex(RecordCodec.encode(sample()))).isEqualTo(GOLDEN_AT_LEVEL_5);
        assertThat(RecordCodec.decode(HexFormat.of().parseHex(GOLDEN_AT_LEVEL_5)))
                .isEqualTo(sample());
        assertThat(HexFormat.of().formatHex(RecordCodec.encode(sample(4)))).isEqualTo(GOLDEN);
        assertThat(DocumentReplica.view(RecordCodec.decode(HexFormat.of().parseHex(GOLDEN)), 0))
                .isEqualTo(VIEW);
    }

    static Stream<Sibling> malformedEntries() {
        Sibling value = sibling(new Register(List.of(), "1"));
        Sibling receipt = sibling(new PatchReceipt(null, 0, List.of()));
        return Stream.of(
                sibling(new Register(List.of("a"), "")),
                sibling(new Register(Collections.nCopies(65, "a"), "1")),
                sibling(new Share(List.of(), 0, 1, 0)),
                sibling(new Reset(DOT, 0, 1)),
                sibling(new PatchReceipt(idTag(1), (1 << 20) + 1, List.of())),
                new Sibling(DOT, HLC, receipt.content(), null, List.of(), value.entry()),
                new Sibling(DOT, HLC, value.content(), null, List.of(), receipt.entry()));
    }

    @ParameterizedTest
    @MethodSource("malformedEntries")
    void rejectsAMalformedEntry(Sibling sibling) {
        byte[] wire = encode(sibling);

        assertThatThrownBy(() -> RecordCodec.decode(wire)).isInstanceOf(MalformedRecordException.class);
    }

    @Test
    void rejectsAnUnknownKindOfEntry() {
        byte[] wire = encode(sibling(new PatchReceipt(null, 0, List.of())));
        wire[wire.length - 2] = 11;

        assertThatThrownBy(() -> RecordCodec.decode(wire))
                .isInstanceOf(MalformedRecordException.class)
                .hasMessageContaining("kind 11");
    }

    @Test
    void rejectsEveryTruncatedRecord() {
        byte[] wire = RecordCodec.encode(sample());
        for (int length = 0; length < wire.length; length++) {
            byte[] truncated = Arrays.copyOf(wire, length);
            assertThatThrownBy(() -> RecordCodec.decode(truncated)).isInstanceOf(MalformedRecordException.class);
        }
    }

    @Test
    void aRecordWithAFlippedBitIsMalformedOrCanonical() {
        byte[] wire = RecordCodec.encode(sample());
        int rejected = 0;
        for (int bit = 0; bit < 8 * wire.length; bit++) {
            byte[] damaged = wire.clone();
            damaged[bit / 8] ^= (byte) (1 << (bit % 8));
            try {
                assertThat(RecordCodec.encode(RecordCodec.decode(damaged)))
                        .as("bit %d", bit)
                        .isEqualTo(damaged);
            } catch (MalformedRecordException e) {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(wire.length);
    }
}
