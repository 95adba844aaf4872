package io.gramme.chaos.indexes;

import static io.gramme.chaos.indexes.FindFixture.key;
import static io.gramme.chaos.indexes.FindFixture.numberRows;
import static io.gramme.chaos.indexes.FindFixture.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.terms.Match;
import io.gramme.ring.Key;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Finds return the rows that gets would, although owners disagree and keys change or expire. */
@Tag("full")
class FindRowsSimTest {
    private final FindFixture fixture = new FindFixture();
    private final Cluster cluster = fixture.cluster;

    FindRowsSimTest() throws IOException {}

    /** The third owner misses that 50 keys are deleted and 50 others get a number above 1,000. */
    private List<String> leaveOneOwnerStale() {
        fixture.build("/n");
        fixture.putNumbers(0, 110);
        fixture.stopBackgroundWork(0, 1, 2);
        fixture.isolate(2);
        List<String> current = new ArrayList<>(numberRows(100, 110));
        for (int n = 0; n < 100; n += 2) {
            fixture.delete(key("k" + (n + 1)));
            fixture.put(key("k" + n), "{\"n\":" + (1_000 + n) + "}");
            current.add("k" + n + "=" + (1_000 + n));
        }
        fixture.isolate();
        fixture.machine = 2;
        assertThat(fixture.documentOn(2, key("k99"))).isEqualTo("{\"n\":99}");
        return current;
    }

    @Test
    void anOwnerThatMissedUpdatesAndDeletesCausesNoFalseRow() {
        List<String> current = leaveOneOwnerStale();

        assertThat(fixture.walk(fixture.equalTo("98"), 7)).isEmpty();
        assertThat(fixture.walk(fixture.equalTo("1096"), 7)).containsExactly("k96=1096");
        assertThat(fixture.walk(fixture.all(false), 7)).isEqualTo(current);
    }

    @Test
    void readsAtMostFifteenCandidatesAtATime() {
        fixture.build("/n");
        fixture.putNumbers(0, 40);

        assertThat(readsInFlightAfterTheFirstRead()).isEqualTo(15);
        assertThat(fixture.walk(fixture.all(false), 100)).isEqualTo(numberRows(0, 40));
    }

    @Test
    void readsAndReturnsAboutOneMebibyteOfLargeValuesAtATime() {
        fixture.build("/n");
        IntStream.range(0, 20).forEach(n -> fixture.put(key("k" + n), "{\"n\":" + n + "}" + " ".repeat(100_000)));

        assertThat(readsInFlightAfterTheFirstRead()).isEqualTo(10);
        assertThat(rows(fixture.page(fixture.all(false), null, 100))).isEqualTo(numberRows(0, 11));
        assertThat(fixture.walk(fixture.all(false), 100)).isEqualTo(numberRows(0, 20));
    }

    /** Pauses the peers as soon as a find reads its second key, and counts the reads that it starts meanwhile. */
    private long readsInFlightAfterTheFirstRead() {
        List<ReplicaRead> reads = fixture.sent(ReplicaRead.class);
        LongSupplier keys =
                () -> reads.stream().map(ReplicaRead::key).distinct().count();
        Call<FindResult> call = fixture.send(fixture.all(false), null, 100);
        cluster.simulation()
                .loop()
                .runUntil(Duration.ofSeconds(1), Duration.ofNanos(1_000), () -> keys.getAsLong() > 1);
        List.of(1, 2).forEach(peer -> cluster.machine(peer).pause());
        cluster.run(Duration.ofMillis(50));
        long inFlight = keys.getAsLong() - 1;
        List.of(1, 2).forEach(peer -> cluster.machine(peer).resume());
        fixture.pageOf(call);
        return inFlight;
    }

    @Test
    void findsAValueThatOnlyTheMergeOfTwoOwnersShows() throws InvalidPatchException {
        Key user = key("user");
        fixture.makeMergeBucket();
        fixture.build("/city");
        fixture.stopBackgroundWork(0, 1, 2);
        fixture.w = 1;
        fixture.isolate(0);
        fixture.patch(user, "{\"set\":{\"/city\":\"Y\"}}");
        fixture.machine = 1;
        fixture.patch(user, "{\"set\":{\"/city\":\"X\",\"/name\":\"a\"}}");
        fixture.isolate(1);
        fixture.machine = 0;
        fixture.get(user);
        fixture.machine = 1;
        fixture.patch(user, "{\"unset\":[\"/city\"]}");
        fixture.isolate(2);
        assertThat(fixture.documentOn(0, user)).contains("X");
        assertThat(fixture.documentOn(1, user)).doesNotContain("city");

        assertThat(fixture.walk(fixture.equalTo("\"Y\""), 10)).containsExactly("user=Y");
        assertThat(fixture.walk(fixture.equalTo("\"X\""), 10)).isEmpty();
    }

    /** Patches a document on each of two owners that cannot reach each other. */
    private void patchApart(String first, long firstTtlMillis, String second, long secondTtlMillis)
            throws InvalidPatchException {
        fixture.stopBackgroundWork(0, 1, 2);
        fixture.w = 1;
        fixture.isolate(0);
        fixture.ttlMillis = firstTtlMillis;
        fixture.patch(key("d"), first);
        fixture.machine = 1;
        fixture.ttlMillis = secondTtlMillis;
        fixture.patch(key("d"), second);
        fixture.isolate(2);
    }

    private void repairByReading() {
        fixture.get(key("d"));
        cluster.run(Duration.ofSeconds(1));
    }

    @Test
    void findsASumAndACombinationOfFieldsAfterTheirRepair() throws InvalidPatchException {
        fixture.makeMergeBucket();
        fixture.build("/n");
        Match sum = fixture.equalTo("7");
        fixture.build("/a", "/b");
        patchApart("{\"inc\":{\"/n\":3},\"set\":{\"/a\":1}}", 0, "{\"inc\":{\"/n\":4},\"set\":{\"/b\":2}}", 0);

        repairByReading();

        assertThat(fixture.walk(sum, 10)).containsExactly("d=7");
        assertThat(fixture.walk(fixture.equalTo("1", "2"), 10)).containsExactly("d=1,2");
        assertThat(fixture.walk(fixture.equalTo("1", "null"), 10)).isEmpty();
    }

    @Test
    void findsTheRestOfACounterAfterOneShareHasExpired() throws InvalidPatchException {
        fixture.makeMergeBucket();
        fixture.build("/n");
        patchApart("{\"inc\":{\"/n\":3}}", 100_000, "{\"inc\":{\"/n\":4}}", 1_000_000);
        repairByReading();
        assertThat(fixture.walk(fixture.all(false), 10)).containsExactly("d=7");

        cluster.run(Duration.ofSeconds(40));

        assertThat(FindFixture.text(fixture.get(key("d")))).isEqualTo("{\"n\":4}");
        assertThat(fixture.walk(fixture.equalTo("4"), 10)).containsExactly("d=4");
        assertThat(fixture.walk(fixture.equalTo("7"), 10)).isEmpty();
    }

    @Test
    void aRenewedDocumentStaysListed() throws InvalidPatchException {
        fixture.makeMergeBucket();
        fixture.build("/n");
        fixture.ttlMillis = 2_000;
        fixture.patch(key("renewed"), "{\"set\":{\"/n\":1}}");
        fixture.patch(key("expired"), "{\"set\":{\"/n\":2}}");
        fixture.ttlMillis = 60_000;
        fixture.patch(key("renewed"), "{\"renew\":true}");

        cluster.run(Duration.ofSeconds(3));

        assertThat(fixture.walk(fixture.all(false), 10)).containsExactly("renewed=1");
    }

    /** The items share a partition, so scans record them as one range of dead entries. */
    private void putItems(int count) {
        IntStream.range(0, count).forEach(n -> fixture.put(key("c").item("k" + n), "{\"n\":" + n + "}"));
    }

    @Test
    void expiredRowsReturnLikeGetsWhenTheClocksAreSetBack() {
        fixture.build("/n");
        fixture.ttlMillis = 60_000;
        putItems(40);
        cluster.machines().forEach(machine -> machine.clock().stepWall(120_000));
        cluster.run(Duration.ofSeconds(5));
        assertThat(fixture.get(key("c").item("k0")).isNotFound()).isTrue();
        assertThat(fixture.walk(fixture.all(false), 100)).isEmpty();

        cluster.machines().forEach(machine -> machine.clock().stepWall(-120_000));
        cluster.run(Duration.ofSeconds(5));

        assertThat(fixture.get(key("c").item("k0")).isNotFound()).isFalse();
        assertThat(fixture.walk(fixture.all(false), 100)).isEqualTo(numberRows(0, 40));
    }

    @Test
    void aGroupWithManyRowsHoldsBackTheOthers() {
        fixture.build("/n");
        putItems(30);
        fixture.putNumbers(30, 40);

        assertThat(rows(fixture.page(fixture.all(false), null, 35))).isEqualTo(numberRows(0, 35));
    }

    @Test
    void aWalkContinuesAfterTheRowOfItsCursorIsDeleted() {
        fixture.build("/n");
        fixture.putNumbers(0, 6);
        FindResult.Page forward = fixture.page(fixture.all(false), null, 2);
        FindResult.Page backward = fixture.page(fixture.all(true), null, 2);

        fixture.delete(key("k1"));
        assertThat(fixture.walkFrom(forward, fixture.all(false), 2)).isEqualTo(numberRows(0, 6));
        fixture.delete(key("k4"));
        assertThat(fixture.walkFrom(backward, fixture.all(true), 2))
                .containsExactly("k5=5", "k4=4", "k3=3", "k2=2", "k0=0");
    }

    @Test
    void theLeaderStaysListedIfItsScoreRisesAfterTheScan() {
        fixture.build("/n");
        fixture.putNumbers(0, 20);

        FindResult.Page page =
                fixture.pageWithWritesAfterScan(fixture.all(true), 3, () -> fixture.put(key("k19"), "{\"n\":25}"));

        assertThat(rows(page)).containsExactly("k19=25", "k18=18", "k17=17");
    }

    /** Writes two siblings that together have too many terms. The first of them is given. */
    private void putOverflowing(Key key, int firstTerm) {
        for (int from : List.of(1_000, 2_000)) {
            fixture.putSibling(
                    key,
                    "{\"n\":"
                            + IntStream.concat(IntStream.of(firstTerm), IntStream.range(from, from + 600))
                                    .boxed()
                                    .toList()
                            + "}");
        }
    }

    @Test
    void sixteenKeysWithTooManyTermsAreFoundAndSeventeenAreReported() {
        fixture.build("/n");
        fixture.putNumbers(16, 20);
        IntStream.range(0, 16).forEach(n -> putOverflowing(key("k" + n), n));
        assertThat(fixture.walk(fixture.all(false), 7)).isEqualTo(numberRows(0, 20));
        assertThat(fixture.walk(fixture.equalTo("3"), 7)).containsExactly("k3=3");

        putOverflowing(key("last"), 0);
        RequestFailure failure = fixture.failure();
        assertThat(failure.reason()).isEqualTo(RequestFailure.Reason.INDEX_OVERFLOW);
        assertThat(failure.detail()).contains("k15", "last");

        fixture.delete(key("last"));
        assertThat(fixture.walk(fixture.all(false), 7)).isEqualTo(numberRows(0, 20));
    }

    /** They may be the largest records of the bucket, and every concurrent find reads all of them. */
    @Test
    void overflowKeysAreReadOneAtATime() {
        fixture.build("/n");
        IntStream.range(0, 8).forEach(n -> putOverflowing(key("k" + n), n));
        List<ReplicaRead> reads = fixture.sent(ReplicaRead.class);

        Call<FindResult> call = fixture.send(fixture.all(false), null, 100);
        cluster.simulation().loop().runUntil(Duration.ofSeconds(1), Duration.ofNanos(1_000), () -> !reads.isEmpty());
        List.of(1, 2).forEach(peer -> cluster.machine(peer).pause());
        cluster.run(Duration.ofMillis(10));
        assertThat(reads.stream().map(ReplicaRead::key).distinct()).hasSize(1);

        List.of(1, 2).forEach(peer -> cluster.machine(peer).resume());
        assertThat(rows(fixture.pageOf(call))).isEqualTo(numberRows(0, 8));
    }

    @Test
    void anOverflowKeyThatFillsThePageInALaterRoundHidesNoOtherRow() {
        fixture.build("/n");
        putItems(8);

        FindResult.Page first =
                fixture.pageWithWritesAfterScan(fixture.all(false), 5, () -> putOverflowing(key("new"), -1));

        assertThat(rows(first)).hasSize(5).startsWith("new=-1");
        assertThat(fixture.walkFrom(first, fixture.all(false), 5))
                .endsWith(numberRows(0, 8).toArray(String[]::new));
    }
}
