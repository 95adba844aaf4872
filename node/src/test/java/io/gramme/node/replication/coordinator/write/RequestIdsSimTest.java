package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.ABSENT;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static io.gramme.node.app.DocumentFixture.FALLBACK;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.RecordedRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A write takes effect once, however busy its key is and however long a node is away, on complete nodes. */
@Tag("full")
class RequestIdsSimTest {
    private long nextId = 1;

    /** Replaces the key's value, each time under a new request id. */
    private void overwrite(DocumentFixture fixture, int node, int times, RetryStatus status) {
        for (int i = 0; i < times; i++) {
            CausalContext context = fixture.get(node) instanceof ReadResult.Found found
                    ? found.view().context()
                    : CausalContext.EMPTY;
            fixture.put("0").id(nextId++).as(status).context(context).succeedsAt(node);
        }
    }

    @ParameterizedTest
    @CsvSource({"FIRST, REPEAT, 0", "POSSIBLE_COPY, POSSIBLE_COPY, 0", "POSSIBLE_COPY, POSSIBLE_COPY, 400"})
    void aHiddenAttemptDoesNotReviveADeletedKey(RetryStatus first, RetryStatus retry, int writesBefore) {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        overwrite(fixture, B, writesBefore, first);
        Write write = fixture.put("1").id(0);
        write.as(first).isHiddenAt(A);
        overwrite(fixture, B, writesBefore, first);
        write.as(retry).succeedsAt(B);
        overwrite(fixture, B, 400, first);
        fixture.run(Duration.ofMinutes(2));
        overwrite(fixture, B, 20, first);
        fixture.delete().succeedsAt(B);

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @ParameterizedTest
    @CsvSource({"FIRST, REPEAT, false", "POSSIBLE_COPY, POSSIBLE_COPY, false", "POSSIBLE_COPY, POSSIBLE_COPY, true"})
    void aHiddenIncrementCountsOnceOnABusyCounter(RetryStatus first, RetryStatus retry, boolean hasSender) {
        DocumentFixture fixture = new DocumentFixture(3);
        Write increment = fixture.increment(1_000_000);
        Write write = hasSender ? increment.sequence("sender", 1) : increment.id(0);
        write.as(first).isHiddenAt(A);
        write.as(retry).succeedsAt(B);
        List<WriteResult> results = new ArrayList<>();
        for (int id = 1; id <= 1_500; id++) {
            fixture.increment(1).id(id).as(first).send(B, results::add);
            int sent = id;
            if (sent % 100 == 0) {
                fixture.runUntil("the patches end", () -> results.size() == sent);
            }
        }

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo("1001500");
    }

    @ParameterizedTest
    @EnumSource(names = {"KEEP", "LWW"})
    void aRetryWithoutAMarkIsRecognisedAfterTheRecordHasDroppedItsId(Siblings siblings) {
        DocumentFixture fixture = new DocumentFixture(4, siblings);
        overwrite(fixture, A, 50, RetryStatus.POSSIBLE_COPY);
        Write write = fixture.put("1").id(0).as(RetryStatus.POSSIBLE_COPY);
        write.succeedsAt(A);
        overwrite(fixture, A, 100, RetryStatus.POSSIBLE_COPY);
        assertThat(requireNonNull(fixture.localRecord(A)).retiredRequests()).hasSizeLessThan(50);
        fixture.restart(A);
        fixture.run(Duration.ofSeconds(45));

        List.of(A, B, C, FALLBACK).forEach(write::succeedsAt);

        assertThat(fixture.awaitConverged()).isEqualTo("0");
    }

    @Test
    void aFirstAttemptThatItsRetryHasOvertakenDoesNotOverwriteLaterPuts() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.LWW);
        fixture.run(Duration.ofSeconds(10));
        Write write = fixture.put("1").id(0);
        write.as(RetryStatus.REPEAT).succeedsAt(B);
        overwrite(fixture, B, 2 * KeyRecord.MAX_RETIRED, RetryStatus.FIRST);

        write.as(RetryStatus.FIRST).succeedsAt(A);

        assertThat(fixture.awaitConverged()).isEqualTo("0");
    }

    @Test
    void aFirstAttemptThatWaitedForItsNodeToStartDoesNotUndoADelete() {
        DocumentFixture fixture = new DocumentFixture(4, Siblings.LWW);
        fixture.node(A).kill();
        Write write = fixture.put("1").id(0);
        write.as(RetryStatus.REPEAT).succeedsAt(B);
        fixture.delete().succeedsAt(B);
        fixture.node(FALLBACK).kill();
        fixture.start(A);
        assertThat(fixture.localRecord(A)).isNull();

        write.as(RetryStatus.FIRST).succeedsAt(A);

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @Test
    void anUnmarkedRetryAtAnOwnerThatMissedItDoesNotOverrideALaterWrite() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.LWW);
        Write write = fixture.put("1").id(0).as(RetryStatus.POSSIBLE_COPY);
        fixture.isolate(A);
        write.succeedsAt(B);
        fixture.put("2").succeedsAt(B);

        write.failsAt(A);
        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo("2");
    }

    @Test
    void aRetryOnTheSmallSideOfACutDoesNotUndoADelete() {
        DocumentFixture fixture = new DocumentFixture(4, Siblings.LWW);
        fixture.isolate(A, FALLBACK);
        Write write = fixture.put("1").id(0);
        write.succeedsAt(B);
        fixture.delete().succeedsAt(B);

        write.as(RetryStatus.REPEAT).failsAt(A);
        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
    }

    @Test
    void ownersThatNeverSawTheIdOfAFirstAttemptDoNotApplyItsRetry() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        fixture.isolate(A);
        fixture.run(Duration.ofSeconds(15));
        Write write = fixture.put("1").id(0);
        write.succeedsAt(B);
        overwrite(fixture, B, 2 * KeyRecord.MAX_RETIRED, RetryStatus.FIRST);
        fixture.heal();
        fixture.awaitConverged();
        fixture.node(C).kill();
        fixture.restart(B);
        fixture.run(Duration.ofSeconds(10));

        assertThat(write.as(RetryStatus.REPEAT).failsAt(A).reason()).isEqualTo(Reason.TOO_LATE);
    }

    @Test
    void aCoordinatorThatIsCutOffStoresNoRetry() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        fixture.isolate(A);

        fixture.put("1").id(0).as(RetryStatus.REPEAT).failsAt(A);
        fixture.run(Duration.ofSeconds(2));
        assertThat(fixture.put("1").id(1).failsAt(A).outcome()).isEqualTo(Outcome.NONE);

        assertThat(fixture.localRecord(A)).isNull();
    }

    @Test
    void aBusyRecordKeepsARetryAlthoughNoOutageIsKnownYet() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);

        overwrite(fixture, B, RequestCheck.MAX_DOUBTFUL + 1, RetryStatus.REPEAT);

        assertThat(RecordedRequest.countWithTwin(requireNonNull(fixture.localRecord(B)), Long.MAX_VALUE))
                .isEqualTo(RequestCheck.MAX_DOUBTFUL + 1);
    }

    @Test
    void aRetryIsRefusedIfTheRecordHasNoRoomForItDuringAnOutage() {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        fixture.node(A).kill();
        fixture.run(Duration.ofSeconds(10));
        overwrite(fixture, B, RequestCheck.MAX_WITH_TWIN, RetryStatus.REPEAT);

        assertThat(fixture.put("1").id(0).as(RetryStatus.REPEAT).failsAt(B).reason())
                .isEqualTo(Reason.TOO_LATE);
        overwrite(fixture, B, 1, RetryStatus.POSSIBLE_COPY);

        fixture.start(A);
        fixture.run(Duration.ofSeconds(100));
        overwrite(fixture, B, 1, RetryStatus.FIRST);
        assertThat(requireNonNull(fixture.localRecord(B)).retiredRequests()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"FIRST", "POSSIBLE_COPY"})
    void aValueThatIsSeldomOverwrittenTakesLittleMoreSpaceThanANewOne(RetryStatus status) {
        DocumentFixture fixture = new DocumentFixture(3, Siblings.KEEP);
        String value = "9".repeat(96);
        fixture.put(value).id(0).as(status).succeedsAt(A);
        int newBytes = RecordCodec.encode(requireNonNull(fixture.localRecord(A))).length;

        for (int round = 1; round <= 6; round++) {
            fixture.run(Duration.ofMinutes(2));
            int node = round % 3;
            fixture.put(value)
                    .id(round)
                    .as(status)
                    .context(fixture.read(node).context())
                    .succeedsAt(node);
            assertThat(RecordCodec.encode(requireNonNull(fixture.localRecord(node))).length)
                    .isLessThanOrEqualTo(newBytes * 3 / 2);
        }
    }
}
