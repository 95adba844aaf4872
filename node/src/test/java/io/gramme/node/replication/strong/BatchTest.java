package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.Leases;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.Read;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import io.gramme.node.replication.coordinator.StrongResult.TooLate;
import io.gramme.node.replication.strong.Verdict.Decided;
import io.gramme.node.replication.strong.Verdict.Obstacle;
import io.gramme.node.replication.strong.Verdict.Undecided;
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

class BatchTest {
    private static final StrongBallot BALLOT = new StrongBallot(StrongBallot.replicaSets(1, 1), 1, 0, 7);
    private static final Preconditions ABSENT = new Preconditions(List.of(), true, false);

    private KeyRecord record = StrongState.purged(StrongBallot.NONE, CausalContext.EMPTY);
    private long nowMillis = 1_700_000_000_000L;
    private long requests;

    private static StrongCommand put(String value, long ttlMillis) {
        return StrongCommand.put(Content.value(ValueBytes.of(value), "text/plain", 0), ttlMillis);
    }

    private Proposal first(StrongCommand command) {
        return new Proposal(command, ++requests, record.hlc(), false);
    }

    /** Each batch has a new clock, as after a change of proposer. */
    private Batch batch() {
        return new Batch(
                record, BALLOT, new HybridClock(0), nowMillis, LeaseTimers.untilExpiryMillis(record, nowMillis));
    }

    private StrongResult run(Proposal proposal) {
        Batch batch = batch();
        StrongResult result = batch.apply(proposal, false);
        record = batch.isChanged() ? batch.record() : record;
        return result;
    }

    private Applied applied(StrongCommand command) {
        return (Applied) run(first(command));
    }

    private Refusal refusal(StrongCommand command) {
        return ((Refused) run(first(command))).reason();
    }

    private String value() {
        Sibling value = ((Read) run(first(StrongCommand.GET))).value();
        return value == null ? "absent" : new String(value.content().value().toByteArray(), StandardCharsets.UTF_8);
    }

    @Test
    void conditionsAreExactWithinOneBatch() {
        Preconditions unchanged = new Preconditions(List.of(applied(put("a", 0)).etag()), false, false);
        Batch batch = batch();

        assertThat(batch.apply(first(put("b", 0).guarded(unchanged, 0)), false)).isInstanceOf(Applied.class);
        assertThat(batch.apply(first(put("c", 0).guarded(unchanged, 0)), false)).isInstanceOf(Refused.class);
        assertThat(batch.apply(first(put("d", 0).guarded(ABSENT, 0)), false)).isInstanceOf(Refused.class);
        record = batch.record();
        assertThat(value()).isEqualTo("b");
    }

    @Test
    void versionsGrowWhileTheClockGoesBack() {
        long version = applied(put("a", 0)).version();
        nowMillis -= 3_600_000;

        assertThat(applied(StrongCommand.DELETE).version()).isGreaterThan(version);
    }

    @Test
    void aRetryGetsItsFirstResultAndChangesNothing() {
        Proposal add = first(StrongCommand.add(5, 0));
        StrongResult result = run(add);
        applied(StrongCommand.add(1, 0));

        assertThat(run(add.repeated())).isEqualTo(result);
        assertThat(value()).isEqualTo("6");
    }

    @Test
    void aRefusedRepeatStopsItsDelayedFirstAttempt() {
        applied(put("taken", 0));
        Proposal create = first(put("mine", 0).guarded(ABSENT, 0));
        assertThat(run(create.repeated())).isInstanceOf(Refused.class);
        applied(StrongCommand.DELETE);

        assertThat(run(create)).isInstanceOf(Refused.class);
        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aRefusedFirstAttemptWritesNothing() {
        applied(put("taken", 0));
        Batch batch = batch();
        batch.apply(first(put("mine", 0).guarded(ABSENT, 0)), false);

        assertThat(batch.isChanged()).isFalse();
    }

    @Test
    void aRetryWhoseReceiptWasDroppedIsTooLate() {
        Proposal add = first(StrongCommand.add(1, 0));
        StrongResult result = run(add);
        for (int i = 1; i < Receipts.MAX_KEPT; i++) {
            applied(StrongCommand.add(1, 0));
        }
        assertThat(run(add.repeated())).isEqualTo(result);
        applied(StrongCommand.add(1, 0));

        assertThat(run(add.repeated())).isInstanceOf(TooLate.class);
        assertThat(value()).isEqualTo(Integer.toString(Receipts.MAX_KEPT + 1));
    }

    @Test
    void onlyTheLastReceiptsOutliveAMinute() {
        for (int i = 0; i < 20; i++) {
            applied(StrongCommand.add(1, 0));
        }
        nowMillis += Receipts.KEEP_MILLIS + 1;
        applied(StrongCommand.add(1, 0));

        assertThat(StrongState.of(record).receipts().list()).hasSize(Receipts.MIN_KEPT);
    }

    @Test
    void aChangeIsAppliedAboveItsSinceUnlessThatIsFarAhead() {
        long ahead = HybridClock.of(nowMillis + 5_000);
        assertThat(((Applied) run(first(put("a", 0)).withSince(ahead))).version())
                .isGreaterThan(ahead);

        Proposal forged = first(put("b", 0)).withSince(Long.MAX_VALUE);
        TooLate late = (TooLate) run(forged);

        assertThat(run(forged.withSince(late.since()))).isInstanceOf(Applied.class);
    }

    @Test
    void theSinceThatIsNamedIsAcceptedAfterTheClockWentBack() {
        HybridClock ahead = new HybridClock(HybridClock.of(nowMillis + 3_600_000));
        Batch batch = new Batch(record, BALLOT, ahead, nowMillis, Long.MAX_VALUE);
        Proposal add = first(StrongCommand.add(1, 0));

        TooLate late = (TooLate) batch.apply(add.withSince(Long.MAX_VALUE), false);

        assertThat(batch.apply(add.withSince(late.since()), false)).isInstanceOf(Applied.class);
    }

    @Test
    void addReadsNumbersAsFilesHoldThemAndRefusesAnythingElse() {
        applied(put("\uFEFF41\r\n", 0));
        assertThat(applied(StrongCommand.add(1, 0)).number()).isEqualTo(42);
        assertThat(refusal(StrongCommand.add(Long.MAX_VALUE, 0))).isEqualTo(Refusal.NOT_A_NUMBER);

        for (String other : List.of("", "1.5", "ten", "9223372036854775808")) {
            applied(put(other, 0));
            assertThat(refusal(StrongCommand.add(1, 0))).as(other).isEqualTo(Refusal.NOT_A_NUMBER);
        }
    }

    @Test
    void onlyTheAddThatCreatesAKeySetsItsLifetime() {
        applied(StrongCommand.add(1, 1_000));
        nowMillis += 999;
        assertThat(applied(StrongCommand.add(1, 1_000)).number()).isEqualTo(2);
        nowMillis += 1;

        assertThat(applied(StrongCommand.add(1, 1_000)).number()).isEqualTo(1);
    }

    @Test
    void anExpiredValueStaysGoneUnderAnEarlierClock() {
        applied(put("a", 1_000));
        nowMillis += 1_000;
        assertThat(value()).isEqualTo("absent");
        nowMillis -= 500;

        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aFenceOutlastsDeletesAndUnfencedWrites() {
        applied(put("a", 0).guarded(Preconditions.NONE, 20));
        applied(StrongCommand.DELETE);
        applied(put("b", 0));

        assertThat(refusal(put("c", 0).guarded(Preconditions.NONE, 19))).isEqualTo(Refusal.FENCED);
        assertThat(run(first(put("d", 0).guarded(Preconditions.NONE, 20)))).isInstanceOf(Applied.class);
    }

    @Test
    void aLeaseLastsForItsTtlAndTheGraceAndOnlyItsTokenEndsIt() {
        long token = applied(StrongCommand.acquire("a", 10_000)).number();
        assertThat(applied(StrongCommand.renew(token, 1_000)).number()).isEqualTo(token);
        nowMillis += 10_000 + Leases.GRACE_MILLIS - 1;
        assertThat(refusal(StrongCommand.acquire("b", 10_000))).isEqualTo(Refusal.LOCK_HELD);
        assertThat(refusal(put("x", 0))).isEqualTo(Refusal.CONFLICT);
        nowMillis += 1;

        assertThat(refusal(StrongCommand.renew(token, 10_000))).isEqualTo(Refusal.LOCK_LOST);
        long next = applied(StrongCommand.acquire("b", 10_000)).number();
        assertThat(next).isGreaterThan(token);
        assertThat(refusal(StrongCommand.release(token))).isEqualTo(Refusal.LOCK_LOST);
        applied(StrongCommand.release(next));
        assertThat(value()).isEqualTo("absent");
    }

    @Test
    void aRewriteKeepsTheVersionAtAHigherPosition() {
        applied(put("a", 0));
        KeyRecord before = record;
        run(first(StrongCommand.SETTLE));

        assertThat(record.siblings()).isEqualTo(before.siblings());
        assertThat(StrongState.compare(record, before)).isPositive();
    }

    @Test
    void proposalsAndVerdictsSurviveForwarding() throws MalformedRecordException {
        Preconditions conditions = new Preconditions(List.of("00ff", "*"), true, false);
        List<StrongCommand> commands = List.of(
                put("7", 9).guarded(Preconditions.NONE, 3),
                StrongCommand.GET,
                StrongCommand.add(-8, 0),
                put("x", 0).guarded(conditions, 0),
                StrongCommand.DELETE,
                StrongCommand.GET,
                StrongCommand.acquire("me", 5),
                StrongCommand.acquire("you", 5),
                StrongCommand.release(1));
        for (StrongCommand command : commands) {
            Proposal proposal = first(command).repeated();
            Verdict verdict = new Decided(run(proposal));

            assertThat(ProposalCodec.decodeProposal(ProposalCodec.encode(proposal)))
                    .isEqualTo(proposal);
            assertThat(ProposalCodec.decodeVerdict(ProposalCodec.encode(verdict)))
                    .isEqualTo(verdict);
        }
        for (Obstacle obstacle : Obstacle.values()) {
            Verdict verdict = new Undecided(obstacle, true);
            assertThat(ProposalCodec.decodeVerdict(ProposalCodec.encode(verdict)))
                    .isEqualTo(verdict);
        }
    }

    @Test
    void oneIdWithDifferentCommandsIsDifferentRequests() {
        RequestId id = new RequestId(1, 2);
        List<StrongCommand> commands = List.of(
                put("a", 0),
                put("b", 0),
                put("a", 0).guarded(ABSENT, 0),
                put("a", 0).guarded(Preconditions.NONE, 1),
                StrongCommand.add(1, 0),
                StrongCommand.add(2, 0),
                StrongCommand.DELETE);

        assertThat(commands.stream().map(command -> Proposal.fingerprint(id, command)))
                .doesNotHaveDuplicates();
        assertThat(Proposal.fingerprint(id, put("a", 5))).isEqualTo(Proposal.fingerprint(id, put("a", 0)));
    }
}
