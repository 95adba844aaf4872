package io.gramme.node.replication.coordinator.write;

import static io.gramme.node.app.DocumentFixture.A;
import static io.gramme.node.app.DocumentFixture.ABSENT;
import static io.gramme.node.app.DocumentFixture.B;
import static io.gramme.node.app.DocumentFixture.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentFixture;
import io.gramme.node.app.DocumentFixture.Write;
import io.gramme.node.app.PurgeFixture;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Share;
import io.gramme.node.store.causality.KeyRecord;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Removals of fields, elements and counters under partitions, on complete nodes. */
@Tag("full")
class DocumentRemovalSimTest {
    /** An owner can read and write alone. */
    private final DocumentFixture fixture = new DocumentFixture(
            3, "replication.r", "1", "replication.w", "1", "repair.purgeAfter", "1m", "repair.ledgerKeep", "2m");

    /** Writes to all owners, and then cuts off A. */
    private void writeAndIsolateA(Write first) {
        first.w(3).succeedsAt(A);
        fixture.isolate(A);
    }

    private String healAndConverge() {
        fixture.heal();
        return fixture.awaitConverged();
    }

    @Test
    void aContextThatTheOwnersCannotCoverRemovesNothing() {
        writeAndIsolateA(fixture.patch("{'add':{'':['a']}}"));
        fixture.patch("{'add':{'':['b']}}").succeedsAt(A);
        Write removal =
                fixture.patch("{'remove':{'':['a']}}").context(fixture.read(A).context());

        RequestFailure failure = removal.failsAt(B);

        assertThat(failure.reason()).isEqualTo(Reason.STALE);
        assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        assertThat(healAndConverge()).isEqualTo("['a','b']");
    }

    @Test
    void anElementThatOnlyTheClientsContextCoversSurvivesTheRemovalOfAnother() {
        fixture.patch("{'add':{'':['a']}}").w(3).succeedsAt(A);
        fixture.cluster.net.addLatency(fixture.node(A).spec.address.host(), Duration.ofMillis(50));
        CausalContext readContext =
                fixture.patch("{'add':{'':['b']}}").succeedsAt(A).context();
        assertThat(requireNonNull(fixture.localRecord(B)).context().covers(readContext))
                .isFalse();

        fixture.patch("{'remove':{'':['a']}}").context(readContext).succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo("['b']");
    }

    @Test
    void anAddDoesNotJoinItsClientsContextToTheRecord() {
        writeAndIsolateA(fixture.patch("{'add':{'':['a']}}"));
        CausalContext readContext =
                fixture.patch("{'add':{'':['b']}}").succeedsAt(A).context();

        fixture.patch("{'add':{'':['c']}}").context(readContext).succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo("['a','b','c']");
    }

    @Test
    void concurrentRemovalsOfTheLastElementsReviveNeither() {
        writeAndIsolateA(fixture.patch("{'add':{'':['a','b']}}"));
        fixture.patch("{'remove':{'':['a']}}").succeedsAt(A);
        fixture.patch("{'remove':{'':['b']}}").succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo(ABSENT);
    }

    @Test
    void aRemovedCounterKeepsOnlyTheConcurrentIncrement() {
        writeAndIsolateA(fixture.increment(5));
        fixture.increment(3).succeedsAt(A);
        fixture.delete().succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo("3");
    }

    @Test
    void twoRemovalsOfACounterSubtractItOnce() {
        fixture.increment(5).w(3).succeedsAt(C);
        fixture.isolate(A);
        fixture.delete().succeedsAt(A);
        fixture.delete().succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo(ABSENT);
    }

    @Test
    void twoRemovalsOfACounterLeaveAConcurrentIncrementWhole() {
        writeAndIsolateA(fixture.increment(5));
        fixture.isolate(B);
        fixture.increment(3).succeedsAt(A);
        fixture.delete().succeedsAt(B);
        fixture.delete().succeedsAt(C);

        assertThat(healAndConverge()).isEqualTo("3");
    }

    @Test
    void aRemovedFieldKeepsOnlyTheConcurrentAdd() {
        writeAndIsolateA(fixture.patch("{'merge':{'o':{'t':'x'}},'add':{'/o/s':['old']}}"));
        fixture.patch("{'add':{'/o/s':['new']}}").succeedsAt(A);
        fixture.patch("{'merge':{'o':null}}").succeedsAt(B);

        assertThat(healAndConverge()).isEqualTo("{'o':{'s':['new']}}");
    }

    @Test
    void aDeletedCounterDoesNotReturnWhenOnlySomeOwnersHavePurgedIt() {
        fixture.increment(5).w(3).succeedsAt(C);
        fixture.delete().w(3).succeedsAt(B);
        // A drives the round and purges last. The lag lets the test stop it before that.
        fixture.cluster.net.addLatency(fixture.node(C).spec.address.host(), Duration.ofMillis(300));
        fixture.runUntil("B has purged the key", () -> fixture.localRecord(B) == null);
        fixture.isolate(C);
        assertThat(fixture.localRecord(C)).isNotNull();

        fixture.increment(1).succeedsAt(C);

        assertThat(healAndConverge()).isEqualTo("1");
    }

    @Test
    void anActorStartsANewShareOnceItHasReceivedTheResetOfItsOldOne() {
        writeAndIsolateA(fixture.increment(5));
        fixture.increment(3).succeedsAt(A);
        fixture.delete().succeedsAt(B);
        assertThat(healAndConverge()).isEqualTo("3");

        fixture.increment(1).succeedsAt(A);

        assertThat(fixture.countEntries(A, Share.class)).isEqualTo(2);
        assertThat(fixture.awaitConverged()).isEqualTo("4");
    }

    @Test
    void aDeletedDocumentIsNotPurgedWhileItsPatchesMayBeRetried() {
        Write increment = fixture.increment(5).id(1);
        increment.succeedsAt(A);
        fixture.awaitConverged();
        fixture.delete().succeedsAt(B);
        fixture.run(Duration.ofSeconds(89));

        increment.succeedsAt(C);

        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
        fixture.runUntil("the key is purged", fixture::isPurged);
    }

    @Test
    void anExpiredCounterIsPurgedAndBeginsAtZero() {
        fixture.increment(5).ttl(Duration.ofSeconds(30)).w(3).succeedsAt(A);
        fixture.increment(2).w(3).succeedsAt(B);
        KeyRecord delayed = requireNonNull(fixture.localRecord(B));
        fixture.run(Duration.ofSeconds(30));
        assertThat(fixture.awaitConverged()).isEqualTo(ABSENT);
        fixture.runUntil("the key is purged", fixture::isPurged);

        fixture.increment(1).succeedsAt(A);
        fixture.deliver(B, C, delayed);
        fixture.run(PurgeFixture.PURGE_CYCLE);

        assertThat(fixture.awaitConverged()).isEqualTo("1");
    }

    @Test
    void aContextFromBeforeAPurgeIsUsableAndRemovesNothingNew() {
        CausalContext readContext = fixture.put("{'old':1}").succeedsAt(A).context();
        fixture.awaitConverged();
        fixture.delete().succeedsAt(B);
        fixture.runUntil("the key is purged", fixture::isPurged);
        fixture.run(PurgeFixture.PURGE_CYCLE);
        fixture.patch("{'merge':{'n':1}}").w(3).succeedsAt(B);

        fixture.put("{'new':2}").context(readContext).succeedsAt(A);

        assertThat(fixture.awaitConverged()).isEqualTo("{'n':1,'new':2}");
    }

    @Test
    void twoFullDocumentsMergeAndAreRepaired() {
        fixture.isolate(A);
        fixture.put(fullDocument("a")).succeedsAt(A);
        fixture.put(fullDocument("b")).succeedsAt(B);

        assertThat(healAndConverge()).contains("'a4095':1", "'b4095':1");

        assertThat(fixture.countEntries(C, Register.class)).isEqualTo(8_192);
        assertThat(fixture.patch("{'merge':{'new':1}}").failsAt(C).reason()).isEqualTo(Reason.DOCUMENT_TOO_LARGE);
        fixture.patch("{'merge':{'a0':null},'inc':{'/b0':1}}").succeedsAt(C);
        assertThat(fixture.awaitConverged()).contains("'b0':2").doesNotContain("'a0'");
    }

    private static String fullDocument(String prefix) {
        return IntStream.range(0, 4_096)
                .mapToObj(i -> "'" + prefix + i + "':1")
                .collect(Collectors.joining(",", "{", "}"));
    }
}
