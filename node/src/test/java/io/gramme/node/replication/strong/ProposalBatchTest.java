package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.OutsideReceiptWindow;
import io.gramme.node.replication.coordinator.StrongResult.Read;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.replication.strong.ProposalOutcome.Cause;
import io.gramme.node.replication.strong.ProposalOutcome.Decided;
import io.gramme.node.replication.strong.ProposalOutcome.Undecided;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.HybridClock;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Receipts;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.causality.StrongState;
import io.gramme.node.store.causality.ValueBytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProposalBatchTest {
    private static final StrongBallot BALLOT = new StrongBallot(StrongBallot.packReplicaSetsId(1, 1), 1, 0, 7);
    private static final Preconditions ABSENT = new Preconditions(List.of(), true, false);

    private KeyRecord record = StrongState.purgedRecord(StrongBallot.NONE, CausalContext.EMPTY);
    private long nowMillis = 1_700_000_000_000L;
    private long requestCount;

    private static StrongCommand put(String value, long ttlMillis) {
        return StrongCommand.put(Content.value(ValueBytes.of(value), "text/plain", 0), ttlMillis);
    }

    private Proposal firstAttempt(StrongCommand command) {
        return new Proposal(command, ++requestCount, record.hlc(), false);
    }

    /** Each batch has a new clock, as after a change of proposer. */
    private ProposalBatch batch() {
        return new ProposalBatch(
                record, BALLOT, new HybridClock(0), nowMillis, LeaseTimers.wallMillisUntilExpiry(record, nowMillis));
    }

    private StrongResult run(Proposal proposal) {
        ProposalBatch batch = batch();
        StrongResult result = batch.apply(proposal, false);
        record = batch.isChanged() ? batch.buildRecord() : record;
        return result;
    }

    private Applied assertApplied(StrongCommand command) {
        return (Applied) run(firstAttempt(command));
    }

    private Refusal refusalOf(StrongCommand command) {
        return ((Refused) run(firstAttempt(command))).reason();
    }

    private String value() {
        Sibling value = ((Read) run(firstAttempt(StrongCommand.GET))).value();
        return value == null ? "absent" : new String(value.content().value().toByteArray(), StandardCharsets.UTF_8);
    }

    @Test
    void conditionsAreExactWithinOneBatch() {
        Preconditions unchanged =
                new Preconditions(List.of(assertApplied(put("a", 0)).etag()), false, false);
        ProposalBatch batch = batch();

        assertThat(batch.apply(firstAttempt(put("b", 0).withConditions(unchanged, 0)), false))
                .isInstanceOf(Applied.class);
        assertThat(batch.apply(firstAttempt(put("c", 0).withConditions(unchanged, 0)), false))
                .isInstanceOf(Refused.class);
        assertThat(batch.apply(firstAttempt(put("d", 0).withConditions(ABSENT, 0)), false))
                .isInstanceOf(Refused.class);
        record = batch.buildRecord();
        assertThat(value()).isEqualTo("b");
    }

    @Test
    void versionsGrowWhileTheClockGoesBack() {
        long version = assertApplied(put("a", 0)).version();
        nowMillis -= 3_600_000;

        assertThat(assertApplied(StrongCommand.DELETE).version()).isGreaterThan(version);
    }

    @Test
    void aRetryGetsItsFirstResultAndChangesNothing() {
        Proposal add = firstAttempt(StrongCommand.add(5, 0));
        StrongResult result = run(add);
        assertApplied(StrongCommand.add(1, 0));

        assertThat(run(add.asRepeat())).isEqualTo(result);
        assertThat(value()).isEqualTo("6");
    }

    @Test
    void aRefusedRepeatStopsItsDelayedFirstAttempt() {
        assertApplied(put("taken", 0));
        Proposal create = firstAttempt(put("mine", 0).withConditions(ABSENT, 0));
        assertThat(run(create.asRepeat())).isInstanceOf(Refused.class);
        assertApplied(StrongCommand.DELETE);

        assertThat(run(create)).isInstanceOf(Refused.class);
        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aRefusedFirstAttemptWritesNothing() {
        assertApplied(put("taken", 0));
        ProposalBatch batch = batch();
        batch.apply(firstAttempt(put("mine", 0).withConditions(ABSENT, 0)), false);

        assertThat(batch.isChanged()).isFalse();
    }

    @Test
    void aRetryWhoseReceiptWasDroppedIsTooLate() {
        Proposal add = firstAttempt(StrongCommand.add(1, 0));
        StrongResult result = run(add);
        for (int i = 1; i < Receipts.MAX_RETAINED; i++) {
            assertApplied(StrongCommand.add(1, 0));
        }
        assertThat(run(add.asRepeat())).isEqualTo(result);
        assertApplied(StrongCommand.add(1, 0));

        assertThat(run(add.asRepeat())).isInstanceOf(OutsideReceiptWindow.class);
        assertThat(value()).isEqualTo(Integer.toString(Receipts.MAX_RETAINED + 1));
    }

    @Test
    void onlyTheLastReceiptsOutliveAMinute() {
        for (int i = 0; i < 20; i++) {
            assertApplied(StrongCommand.add(1, 0));
        }
        nowMillis += Receipts.RETENTION_MILLIS + 1;
        assertApplied(StrongCommand.add(1, 0));

        assertThat(StrongState.of(record).receipts().list()).hasSize(Receipts.MIN_RETAINED);
    }

    @Test
    void aVersionExceedsTheSinceTimestampUnlessThatIsFarAhead() {
        long futureHlc = HybridClock.of(nowMillis + 5_000);
        assertThat(((Applied) run(firstAttempt(put("a", 0)).withSince(futureHlc))).version())
                .isGreaterThan(futureHlc);

        Proposal forged = firstAttempt(put("b", 0)).withSince(Long.MAX_VALUE);
        OutsideReceiptWindow tooLate = (OutsideReceiptWindow) run(forged);

        assertThat(run(forged.withSince(tooLate.since()))).isInstanceOf(Applied.class);
    }

    @Test
    void acceptsTheReturnedSinceTimestampAfterTheClockWentBack() {
        HybridClock skewedClock = new HybridClock(HybridClock.of(nowMillis + 3_600_000));
        ProposalBatch batch = new ProposalBatch(record, BALLOT, skewedClock, nowMillis, Long.MAX_VALUE);
        Proposal add = firstAttempt(StrongCommand.add(1, 0));

        OutsideReceiptWindow tooLate = (OutsideReceiptWindow) batch.apply(add.withSince(Long.MAX_VALUE), false);

        assertThat(batch.apply(add.withSince(tooLate.since()), false)).isInstanceOf(Applied.class);
    }

    @Test
    void addAcceptsABomAndLineEndingButRefusesNonIntegers() {
        assertApplied(put("\uFEFF41\r\n", 0));
        assertThat(assertApplied(StrongCommand.add(1, 0)).sumOrToken()).isEqualTo(42);
        assertThat(refusalOf(StrongCommand.add(Long.MAX_VALUE, 0))).isEqualTo(Refusal.NOT_A_NUMBER);

        for (String nonNumber : List.of("", "1.5", "ten", "9223372036854775808")) {
            assertApplied(put(nonNumber, 0));
            assertThat(refusalOf(StrongCommand.add(1, 0))).as(nonNumber).isEqualTo(Refusal.NOT_A_NUMBER);
        }
    }

    @Test
    void onlyTheAddThatCreatesAKeySetsItsTtl() {
        assertApplied(StrongCommand.add(1, 1_000));
        nowMillis += 999;
        assertThat(assertApplied(StrongCommand.add(1, 1_000)).sumOrToken()).isEqualTo(2);
        nowMillis += 1;

        assertThat(assertApplied(StrongCommand.add(1, 1_000)).sumOrToken()).isEqualTo(1);
    }

    @Test
    void anExpiredValueStaysGoneUnderAnEarlierClock() {
        assertApplied(put("a", 1_000));
        nowMillis += 1_000;
        assertThat(value()).isEqualTo("absent");
        nowMillis -= 500;

        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aFenceOutlastsDeletesAndUnfencedWrites() {
        assertApplied(put("a", 0).withConditions(Preconditions.NONE, 20));
        assertApplied(StrongCommand.DELETE);
        assertApplied(put("b", 0));

        assertThat(refusalOf(put("c", 0).withConditions(Preconditions.NONE, 19)))
                .isEqualTo(Refusal.FENCED);
        assertThat(run(firstAttempt(put("d", 0).withConditions(Preconditions.NONE, 20))))
                .isInstanceOf(Applied.class);
    }

    @Test
    void aLeaseLastsForItsTtlAndTheGraceAndOnlyItsTokenEndsIt() {
        long token = assertApplied(StrongCommand.acquire("a", 10_000)).sumOrToken();
        assertThat(assertApplied(StrongCommand.renew(token, 1_000)).sumOrToken())
                .isEqualTo(token);
        nowMillis += 10_000 + Leases.GRACE_MILLIS - 1;
        assertThat(refusalOf(StrongCommand.acquire("b", 10_000))).isEqualTo(Refusal.LOCK_HELD);
        assertThat(refusalOf(put("x", 0))).isEqualTo(Refusal.CONFLICT);
        nowMillis += 1;

        assertThat(refusalOf(StrongCommand.renew(token, 10_000))).isEqualTo(Refusal.LOCK_LOST);
        long next = assertApplied(StrongCommand.acquire("b", 10_000)).sumOrToken();
        assertThat(next).isGreaterThan(token);
        assertThat(refusalOf(StrongCommand.release(token))).isEqualTo(Refusal.LOCK_LOST);
        assertApplied(StrongCommand.release(next));
        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aRewriteKeepsTheVersionAtAHigherPosition() {
        assertApplied(put("a", 0));
        KeyRecord before = record;
        run(firstAttempt(StrongCommand.SETTLE));

        assertThat(record.siblings()).isEqualTo(before.siblings());
        assertThat(StrongState.compare(record, before)).isPositive();
    }

    @Test
    void proposalsAndOutcomesRoundTripThroughTheCodec() throws MalformedRecordException {
        Preconditions conditions = new Preconditions(List.of("00ff", "*"), true, false);
        List<StrongCommand> commands = List.of(
                put("7", 9).withConditions(Preconditions.NONE, 3),
                StrongCommand.GET,
                StrongCommand.add(-8, 0),
                put("x", 0).withConditions(conditions, 0),
                StrongCommand.DELETE,
                StrongCommand.GET,
                StrongCommand.acquire("me", 5),
                StrongCommand.acquire("you", 5),
                StrongCommand.release(1));
        for (StrongCommand command : commands) {
            Proposal proposal = firstAttempt(command).asRepeat();
            ProposalOutcome outcome = new Decided(run(proposal));

            assertThat(ProposalCodec.decodeProposal(ProposalCodec.encode(proposal, 0))
                            .proposal())
                    .isEqualTo(proposal);
            assertThat(ProposalCodec.decodeOutcome(ProposalCodec.encode(outcome)))
                    .isEqualTo(outcome);
        }
        for (Cause cause : Cause.values()) {
            ProposalOutcome outcome = new Undecided(cause, true);
            assertThat(ProposalCodec.decodeOutcome(ProposalCodec.encode(outcome)))
                    .isEqualTo(outcome);
        }
    }

    @Test
    void oneIdWithDifferentCommandsHasDifferentFingerprints() {
        RequestId id = new RequestId(1, 2);
        List<StrongCommand> commands = List.of(
                put("a", 0),
                put("b", 0),
                put("a", 0).withConditions(ABSENT, 0),
                put("a", 0).withConditions(Preconditions.NONE, 1),
                StrongCommand.add(1, 0),
                StrongCommand.add(2, 0),
                StrongCommand.DELETE);

        assertThat(commands.stream().map(command -> Proposal.fingerprint(id, command)))
                .doesNotHaveDuplicates();
        assertThat(Proposal.fingerprint(id, put("a", 5))).isEqualTo(Proposal.fingerprint(id, put("a", 0)));
    }
}
