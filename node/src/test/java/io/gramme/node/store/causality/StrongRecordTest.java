package io.gramme.node.store.causality;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class StrongRecordTest {
    private static final SipHash HASH = SipHash.withKey(1, 2);
    private static final StrongBallot LOW = new StrongBallot(StrongBallot.packReplicaSetsId(1, 9), 7, 2, 5);
    private static final StrongBallot HIGH = LOW.next(StrongBallot.packReplicaSetsId(2, 3), 0, 1);

    private static KeyRecord record(StrongBallot ballot, long timestamp) {
        Sibling version = new Sibling(new Dot(3, 10), 10, Content.value(ValueBytes.of("v"), "", 0), null, List.of());
        Receipts receipts = new Receipts(4, List.of(new Receipt(-1, 8, 3, 2, 0), new Receipt(6, 10, 3, 0, -2)));
        return new StrongState(ballot, 9, receipts).toRecord(version, timestamp);
    }

    @Test
    void theStoredFormNeverChanges() throws MalformedRecordException {
        StoredRecord vote = new StoredRecord(ActorMarker.VOTE, record(LOW, 11));
        byte[] bytes = RecordCodec.encodeStored(vote);

        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("0201020b00010000030a01000000030a01000001000176000109070200000000000000050904"
                        + "0242ffffffffffffffff04000000000000000380000000000000000602fffffffffffffffe");
        assertThat(RecordCodec.decodeStored(bytes)).isEqualTo(vote);
        assertThat(RecordCodec.sizeBound(vote.record())).isGreaterThan(bytes.length);
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> RecordCodec.decodeStored(truncated)).isInstanceOf(MalformedRecordException.class);
        }
    }

    @Test
    void theMergeKeepsTheHigherPositionWhoseHashDiffers() {
        List<KeyRecord> ascending = List.of(record(LOW, 11), record(LOW, 99), record(HIGH, 11));
        for (int low = 0; low < ascending.size(); low++) {
            for (KeyRecord higher : ascending.subList(low + 1, ascending.size())) {
                KeyRecord lower = ascending.get(low);

                assertThat(KeyRecord.merge(lower, higher)).isEqualTo(higher).isEqualTo(KeyRecord.merge(higher, lower));
                assertThat(lower.versionHash(HASH)).isNotEqualTo(higher.versionHash(HASH));
                assertThat(lower.hasSameVersions(higher)).isFalse();
            }
        }
    }

    @Test
    void aVoteSurvivesAnEqualReceivedRecordButNotAHigherOne() {
        ActorIdentity identity = new ActorIdentity(0, 0, 0);
        StoredRecord vote = new StoredRecord(ActorMarker.VOTE, record(LOW, 11));

        assertThat(vote.receive(record(LOW, 11), identity).isVote()).isTrue();
        assertThat(vote.receive(record(LOW, 12), identity).isVote()).isFalse();
    }

    @Test
    void aLedgerEntryRejectsAllPositionsUpToItsOwn() {
        LedgerEntry entry = LedgerEntry.ofPurged(record(LOW, 20));

        assertThat(entry.merge(null, record(LOW, 19))).isNull();
        assertThat(entry.merge(record(LOW, 11), record(LOW, 20))).isNull();
        assertThat(entry.merge(null, record(HIGH, 11))).isEqualTo(record(HIGH, 11));
        assertThat(LedgerEntry.ofPurged(record(LOW, 12)).combineWith(entry)).isEqualTo(entry);
    }
}
