package io.gramme.node.app;

import static io.gramme.node.app.DocumentScene.A;
import static io.gramme.node.app.DocumentScene.ABSENT;
import static io.gramme.node.app.DocumentScene.B;
import static io.gramme.node.app.DocumentScene.C;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.DocumentScene.Write;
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
import org.junit.jupiter.api.Test;

/** Removals of fields, elements and counters under partitions, on complete nodes. */
class DocumentRemovalSimTest {
    /** An owner can read and write alone. */
    private final DocumentScene scene = new DocumentScene(
            3, "replication.r", "1", "replication.w", "1", "repair.purgeAfter", "1m", "repair.ledgerKeep", "2m");

    /** Writes to all owners, and then cuts off A. */
    private void writeAndIsolateA(Write first) {
        first.w(3).at(A);
        scene.isolate(A);
    }

    private String healed() {
        scene.heal();
        return scene.converged();
    }

    @Test
    void aContextThatTheOwnersCannotCoverRemovesNothing() {
        writeAndIsolateA(scene.patch("{'add':{'':['a']}}"));
        scene.patch("{'add':{'':['b']}}").at(A);
        Write removal =
                scene.patch("{'remove':{'':['a']}}").context(scene.read(A).context());

        RequestFailure failure = removal.failsAt(B);

        assertThat(failure.reason()).isEqualTo(Reason.STALE);
        assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
        assertThat(healed()).isEqualTo("['a','b']");
    }

    @Test
    void anElementThatOnlyTheClientsContextCoversSurvivesTheRemovalOfAnother() {
        scene.patch("{'add':{'':['a']}}").w(3).at(A);
        scene.cluster.net.lag(scene.node(A).spec.at.host(), Duration.ofMillis(50));
        CausalContext read = scene.patch("{'add':{'':['b']}}").at(A).context();
        assertThat(requireNonNull(scene.localRecord(B)).context().covers(read)).isFalse();

        scene.patch("{'remove':{'':['a']}}").context(read).at(B);

        assertThat(healed()).isEqualTo("['b']");
    }

    @Test
    void anAddDoesNotJoinItsClientsContextToTheRecord() {
        writeAndIsolateA(scene.patch("{'add':{'':['a']}}"));
        CausalContext read = scene.patch("{'add':{'':['b']}}").at(A).context();

        scene.patch("{'add':{'':['c']}}").context(read).at(B);

        assertThat(healed()).isEqualTo("['a','b','c']");
    }

    @Test
    void concurrentRemovalsOfTheLastElementsReviveNeither() {
        writeAndIsolateA(scene.patch("{'add':{'':['a','b']}}"));
        scene.patch("{'remove':{'':['a']}}").at(A);
        scene.patch("{'remove':{'':['b']}}").at(B);

        assertThat(healed()).isEqualTo(ABSENT);
    }

    @Test
    void aRemovedCounterKeepsOnlyTheConcurrentIncrement() {
        writeAndIsolateA(scene.increment(5));
        scene.increment(3).at(A);
        scene.delete().at(B);

        assertThat(healed()).isEqualTo("3");
    }

    @Test
    void twoRemovalsOfACounterSubtractItOnce() {
        scene.increment(5).w(3).at(C);
        scene.isolate(A);
        scene.delete().at(A);
        scene.delete().at(B);

        assertThat(healed()).isEqualTo(ABSENT);
    }

    @Test
    void twoRemovalsOfACounterLeaveAConcurrentIncrementWhole() {
        writeAndIsolateA(scene.increment(5));
        scene.isolate(B);
        scene.increment(3).at(A);
        scene.delete().at(B);
        scene.delete().at(C);

        assertThat(healed()).isEqualTo("3");
    }

    @Test
    void aRemovedFieldKeepsOnlyTheConcurrentAdd() {
        writeAndIsolateA(scene.patch("{'merge':{'o':{'t':'x'}},'add':{'/o/s':['old']}}"));
        scene.patch("{'add':{'/o/s':['new']}}").at(A);
        scene.patch("{'merge':{'o':null}}").at(B);

        assertThat(healed()).isEqualTo("{'o':{'s':['new']}}");
    }

    @Test
    void aDeletedCounterDoesNotReturnWhenOnlySomeOwnersHavePurgedIt() {
        scene.increment(5).w(3).at(C);
        scene.delete().w(3).at(B);
        // A drives the round and purges last. The lag lets the test stop it before that.
        scene.cluster.net.lag(scene.node(C).spec.at.host(), Duration.ofMillis(300));
        scene.until("B has purged the key", () -> scene.localRecord(B) == null);
        scene.isolate(C);
        assertThat(scene.localRecord(C)).isNotNull();

        scene.increment(1).at(C);

        assertThat(healed()).isEqualTo("1");
    }

    @Test
    void aShareEndsWhenItsActorLearnsOfItsResetSoThatTheResetCanGo() {
        writeAndIsolateA(scene.increment(5));
        scene.increment(3).at(A);
        scene.delete().at(B);
        assertThat(healed()).isEqualTo("3");

        scene.increment(1).at(A);

        assertThat(scene.count(A, Share.class)).isEqualTo(2);
        assertThat(scene.converged()).isEqualTo("4");
    }

    @Test
    void aDeletedDocumentIsNotPurgedWhileItsPatchesMayBeRetried() {
        Write increment = scene.increment(5).id(1);
        increment.at(A);
        scene.converged();
        scene.delete().at(B);
        scene.run(Duration.ofSeconds(89));

        increment.at(C);

        assertThat(scene.converged()).isEqualTo(ABSENT);
        scene.until("the key is purged", scene::isPurged);
    }

    @Test
    void anExpiredCounterIsPurgedAndBeginsAtZero() {
        scene.increment(5).ttl(Duration.ofSeconds(30)).w(3).at(A);
        scene.increment(2).w(3).at(B);
        KeyRecord delayed = requireNonNull(scene.localRecord(B));
        scene.run(Duration.ofSeconds(30));
        assertThat(scene.converged()).isEqualTo(ABSENT);
        scene.until("the key is purged", scene::isPurged);

        scene.increment(1).at(A);
        scene.deliver(B, C, delayed);
        scene.run(PurgeScene.LONG);

        assertThat(scene.converged()).isEqualTo("1");
    }

    @Test
    void aContextFromBeforeAPurgeIsUsableAndRemovesNothingNew() {
        CausalContext read = scene.put("{'old':1}").at(A).context();
        scene.converged();
        scene.delete().at(B);
        scene.until("the key is purged", scene::isPurged);
        scene.run(PurgeScene.LONG);
        scene.patch("{'merge':{'n':1}}").w(3).at(B);

        scene.put("{'new':2}").context(read).at(A);

        assertThat(scene.converged()).isEqualTo("{'n':1,'new':2}");
    }

    @Test
    void twoFullDocumentsMergeAndAreRepaired() {
        scene.isolate(A);
        scene.put(fullDocument("a")).at(A);
        scene.put(fullDocument("b")).at(B);

        assertThat(healed()).contains("'a4095':1", "'b4095':1");

        assertThat(scene.count(C, Register.class)).isEqualTo(8_192);
        assertThat(scene.patch("{'merge':{'new':1}}").failsAt(C).reason()).isEqualTo(Reason.DOCUMENT_TOO_LARGE);
        scene.patch("{'merge':{'a0':null},'inc':{'/b0':1}}").at(C);
        assertThat(scene.converged()).contains("'b0':2").doesNotContain("'a0'");
    }

    private static String fullDocument(String prefix) {
        return IntStream.range(0, 4_096)
                .mapToObj(i -> "'" + prefix + i + "':1")
                .collect(Collectors.joining(",", "{", "}"));
    }
}
