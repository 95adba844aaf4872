package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.SmallVolume.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every way to remove data frees its space on a small volume. Meanwhile, the disk never fills up, another bucket's
 * deletes succeed, and a killed node restarts.
 */
@Tag("full")
class RemovalMatrixTest {
    /** A prime, so that the sample contains every value of every dimension. */
    private static final int SAMPLE_STEP = 23;

    private static final long BUCKET_BYTES = 14 << 20;

    enum Removal {
        DELETE,
        CLEAR,
        EXPIRY,
        DROP_INDEX,
        DROP_BUCKET,
        MOVE_AWAY
    }

    record Cell(Removal removal, Kind kind, boolean indexed, boolean packed, boolean atWatermark, boolean killed) {
        /** Strong keys have no indexes, and {@code gramme clear} leaves them. */
        boolean isPossible() {
            return (indexed || removal != Removal.DROP_INDEX)
                    && (kind != Kind.STRONG || (!indexed && removal != Removal.CLEAR));
        }
    }

    static List<Cell> allCells() {
        List<Cell> cells = new ArrayList<>();
        for (Removal removal : Removal.values()) {
            for (Kind kind : Kind.values()) {
                for (int bits = 0; bits < 16; bits++) {
                    cells.add(new Cell(removal, kind, (bits & 8) > 0, (bits & 4) > 0, (bits & 2) > 0, (bits & 1) > 0));
                }
            }
        }
        return cells.stream().filter(Cell::isPossible).toList();
    }

    static Stream<Cell> sampleCells() {
        List<Cell> cells = allCells();
        return IntStream.range(0, cells.size())
                .filter(i -> i % SAMPLE_STEP == 0)
                .mapToObj(cells::get);
    }

    @ParameterizedTest
    @MethodSource("sampleCells")
    void theSpaceReturnsInASample(Cell cell) {
        check(cell, BUCKET_BYTES);
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("allCells")
    void theSpaceReturnsInEveryCell(Cell cell) {
        check(cell, BUCKET_BYTES);
    }

    /** The cells above are faster, but their indexes are small enough for a merge to fit at any time. */
    @ParameterizedTest
    @EnumSource(names = {"DROP_INDEX", "CLEAR"})
    void theSpaceReturnsIfAnIndexTakesMostOfTheVolume(Removal removal) {
        check(new Cell(removal, Kind.PLAIN, true, false, true, false), 54 << 20);
    }

    @Test
    void anIdleNodeThatDoesNotPackFreesTheSpaceOfMovedPartitions() {
        check(new Cell(Removal.MOVE_AWAY, Kind.PLAIN, false, false, false, false), BUCKET_BYTES);
    }

    @Test
    void theDropOfAnIndexDoesNotFillADiskWhoseRunsASnapshotKeeps() {
        SmallVolume volume = new SmallVolume(Kind.PLAIN, true, false);
        volume.fill(0.6, 34 << 20, false);
        volume.client().send("PUT /v1/indexes/other/empty {\"fields\":[\"/a\"]}");
        volume.run(Duration.ofSeconds(15));
        volume.takeSnapshot();

        volume.client().expect(200, "DELETE /v1/indexes/other/empty");
        volume.run(Duration.ofSeconds(60));

        assertThat(volume.peakBytes()).isLessThan(SmallVolume.CAPACITY_BYTES * 85 / 100);
        volume.client().expect(204, "PUT /v1/kv/other/new value");
    }

    @Test
    void anIndexThatIsCreatedAgainUnderASnapshotIsBuiltUpToTheWatermark() {
        SmallVolume volume = new SmallVolume(Kind.PLAIN, true, false);
        volume.fill(0.6, 34 << 20, false);
        String create = "PUT /v1/indexes/other/empty {\"fields\":[\"/a\"]}";
        volume.client().send(create);
        volume.run(Duration.ofSeconds(15));
        volume.takeSnapshot();
        volume.client().expect(200, "DELETE /v1/indexes/other/empty");

        volume.client().send(create);
        volume.run(Duration.ofSeconds(60));

        assertThat(volume.usedBytes() * 100 / SmallVolume.CAPACITY_BYTES).isBetween(82L, 89L);
        assertThat(volume.client().send("GET /v1/indexes/other/empty").text()).contains("delete snapshots");
        volume.deleteSnapshot();
        volume.run(Duration.ofSeconds(60));
        assertThat(volume.client().send("GET /v1/indexes/other/empty").text()).contains("\"ready\"");
    }

    @Test
    void thePurgeOfDocumentsThatASnapshotKeepsLeavesTheSpaceOfDeletes() {
        SmallVolume volume = new SmallVolume(Kind.DOCUMENTS, true, false);
        volume.fill(1, 24 << 20, true);
        long bucketBytes = volume.bucketBytes();
        volume.takeSnapshot();

        IntStream.range(0, 5).forEach(minute -> volume.run(Duration.ofMinutes(1)));

        assertThat(volume.peakBytes()).isLessThan(SmallVolume.CAPACITY_BYTES * 95 / 100);
        volume.deleteSnapshot();
        volume.awaitBucketBytes(bucketBytes / 2);
    }

    @Test
    void theRunsThatFollowThoseOfASnapshotAreMergedOnAFullDisk() {
        SmallVolume volume = new SmallVolume(Kind.PLAIN, true, false);
        volume.fill(1, 24 << 20, false);
        volume.takeSnapshot();
        volume.client().expect(200, "DELETE /v1/indexes/big/tags");

        for (int round = 0; round < 200; round++) {
            volume.letOtherFilesFillTo(0.91);
            volume.run(Duration.ofSeconds(10));
        }

        // A run has two files. Without merges, each group would have more than a dozen runs.
        assertThat(volume.disk().list("index"))
                .isNotEmpty()
                .allSatisfy(group ->
                        assertThat(volume.disk().list("index/" + group)).hasSizeLessThan(20));
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "ONE_COLLECTION"})
    void deletesNeitherWaitForNorForceAMergeOfRunsThatASnapshotKeeps(Kind kind) {
        SmallVolume volume = new SmallVolume(kind, true, false);
        volume.fill(0.42, 24 << 20, false);
        volume.takeSnapshot();
        long usedBytes = volume.usedBytes();

        volume.delete(kind == Kind.PLAIN ? 0.25 : 0.1, 4);

        // The markers take up to a tenth of the volume, and the merges that limit the number of runs copy some.
        assertThat(volume.peakBytes()).isLessThan(usedBytes + SmallVolume.CAPACITY_BYTES / 4);
        volume.client().expect(204, "PUT /v1/kv/other/new value");
    }

    @Test
    void deletesUnderASnapshotLeaveTheRoomToMergeOnceItIsDeleted() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, false);
        volume.fill(0.7, 14 << 20, false);
        long bucketBytes = volume.bucketBytes();
        volume.takeSnapshot();

        Response refusal = volume.deleteUntilRefused();
        assertThat(refusal.status()).isEqualTo(503);
        assertThat(refusal.text()).contains("snapshot");

        volume.deleteSnapshot();
        volume.delete(1, 4);
        volume.awaitBucketBytes(bucketBytes / 2);
        volume.awaitPutAccepted();
    }

    @Test
    void theDropOfABucketDoesNotFillADiskWhoseRunsASnapshotKeeps() {
        SmallVolume volume = new SmallVolume(Kind.PLAIN, true, false);
        volume.fill(1, BUCKET_BYTES, false);
        long bucketBytes = volume.bucketBytes();
        volume.takeSnapshot();

        begin(volume, new Cell(Removal.DROP_BUCKET, Kind.PLAIN, true, false, true, false));
        IntStream.range(0, 60).forEach(second -> volume.run(Duration.ofSeconds(1)));
        assertThat(volume.peakBytes()).isLessThan(SmallVolume.CAPACITY_BYTES - (2 << 20));

        volume.deleteSnapshot();
        volume.awaitBucketBytes(bucketBytes / 2);
        volume.awaitPutAccepted();
    }

    @Test
    void expiredValuesLeaveAFullDiskWhileASnapshotKeepsTheMarkersOfAnotherBucket() {
        SmallVolume volume = new SmallVolume(Kind.PLAIN, true, false);
        volume.fill(0.45, BUCKET_BYTES, false);
        volume.takeSnapshot();
        volume.delete(0.1, 4);
        String value = "v".repeat(100_000);
        for (int key = 0; key < 150; key++) {
            volume.client().expect(204, "PUT /v1/kv/cache/k" + key + "?ttl=20s " + value);
            volume.run(Duration.ofMillis(20));
        }
        volume.letOtherFilesFillTo(0.955);

        volume.awaitBucketBytes(volume.bucketBytes() - (10 << 20));
        volume.awaitPutAccepted();
    }

    /** Release 0.7.0 kept no room for merges, and another program can take it. */
    @Test
    void aDiskWithoutRoomToMergeACollectionAcceptsPutsAndDeletesUntilItIsFull() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, false);
        volume.fill(0.45, 26 << 20, false);
        volume.letOtherFilesFillTo(0.75);
        volume.run(Duration.ofSeconds(15));

        volume.client().expect(204, "PUT /v1/kv/other/new value");
        volume.delete(0.1, 4);
        volume.client().expect(204, "PUT /v1/kv/other/newer value");

        volume.client().expect(200, "DELETE /v1/indexes/big/tags");
        volume.awaitBucketBytes(volume.bucketBytes() - (16 << 20));
    }

    @Test
    void expiryLeavesTheSpaceOfDeletesIfItsMarkersCannotBeMerged() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, false);
        volume.fill(0.45, 26 << 20, true);
        volume.letOtherFilesFillTo(0.85);
        long bucketBytes = volume.bucketBytes();

        IntStream.range(0, 180).forEach(second -> volume.run(Duration.ofSeconds(1)));

        assertThat(volume.usedBytes()).isLessThan(SmallVolume.CAPACITY_BYTES * 95 / 100);
        volume.client().expect(200, "DELETE /v1/indexes/big/tags");
        volume.awaitBucketBytes(bucketBytes - (16 << 20));
    }

    @Test
    void expiryWaitsForAMergeIfTheValuesAreLargerThanTheirIndexOnlyUntilTheyArePacked() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, true);
        volume.padValues(20_000);
        volume.fill(1, 50 << 20, true);
        volume.letOtherFilesFillTo(0.85);

        IntStream.range(0, 120).forEach(second -> volume.run(Duration.ofSeconds(1)));

        volume.client().expect(204, "PUT /v1/kv/other/new value");
    }

    @Test
    void expiryLeavesTheSpaceOfDeletesIfAnotherBucketHidesHowWellItsValuesPack() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, true);
        volume.padValues(60_000);
        volume.fill(1, 30 << 20, true);
        volume.disk().setOtherUsageBytes(0);
        volume.awaitPutAccepted();
        for (int key = 0; key < 280; key++) {
            volume.client().expect(204, "PUT /v1/kv/random/k" + key + " " + volume.text(100_000));
            volume.run(Duration.ofMillis(20));
        }
        // The node reacts to the first round by packing its log.
        for (int round = 0; round < 2; round++) {
            volume.letOtherFilesFillTo(0.88);
            volume.run(Duration.ofSeconds(10));
        }

        IntStream.range(0, 120).forEach(second -> volume.run(Duration.ofSeconds(1)));

        volume.client().expect(204, "DELETE /v1/kv/random/k0?force");
    }

    @Test
    void expiryNeedsNoRoomForAMergeIfTheValuesAreLargerThanTheirIndex() {
        SmallVolume volume = new SmallVolume(Kind.ONE_COLLECTION, true, false);
        volume.fill(0.2, 10 << 20, false);
        String value = "v".repeat(100_000);
        for (int item = 0; item < 200; item++) {
            volume.client().expect(204, "PUT /v1/items/big/c/k" + item + "?ttl=20s " + value);
            volume.run(Duration.ofMillis(20));
        }
        volume.letOtherFilesFillTo(0.92);

        volume.awaitBucketBytes(volume.bucketBytes() - (10 << 20));
        volume.awaitPutAccepted();
    }

    @Test
    void expiredDocumentsLeaveAFullDiskBeforeTheUsualPurge() {
        SmallVolume volume = new SmallVolume(Kind.DOCUMENTS, false, false, "24h");
        volume.fill(1, BUCKET_BYTES, true);

        volume.awaitBucketBytes(volume.bucketBytes() * 3 / 4);
        volume.awaitPutAccepted();
    }

    private static void check(Cell cell, long roomBytes) {
        SmallVolume volume = new SmallVolume(cell.kind, cell.indexed, cell.packed);
        volume.fill(cell.atWatermark ? 1 : 0.6, roomBytes, cell.removal == Removal.EXPIRY);
        long usedBytes = volume.usedBytes();
        long bucketBytes = volume.bucketBytes();

        begin(volume, cell);
        if (cell.killed) {
            volume.awaitBucketBytes(
                    cell.removal == Removal.DELETE || cell.removal == Removal.CLEAR
                            ? Long.MAX_VALUE
                            : bucketBytes * 9 / 10);
            volume.killAndRestart();
        }
        if (cell.removal == Removal.DELETE || cell.removal == Removal.CLEAR) {
            volume.delete(1, concurrency(cell.removal));
        }

        volume.awaitBucketBytes(bucketBytes * (cell.removal == Removal.MOVE_AWAY ? 3 : 2) / 4);
        volume.awaitPutAccepted();
        // A merge copies all of a collection's index, and a former owner copies the partitions that have moved away.
        boolean needsCopy = (cell.kind == Kind.ONE_COLLECTION && cell.indexed) || cell.removal == Removal.MOVE_AWAY;
        assertThat(volume.peakBytes())
                .as("the highest usage")
                .isLessThan(
                        needsCopy
                                ? SmallVolume.CAPACITY_BYTES - (512 << 10)
                                : usedBytes + SmallVolume.CAPACITY_BYTES * 8 / 100);
    }

    private static int concurrency(Removal removal) {
        return removal == Removal.CLEAR ? 200 : 4;
    }

    private static void begin(SmallVolume volume, Cell cell) {
        switch (cell.removal) {
            case DELETE, CLEAR -> volume.delete(0.5, concurrency(cell.removal));
            case EXPIRY -> {}
            case DROP_INDEX -> volume.client().expect(200, "DELETE /v1/indexes/big/tags");
            case DROP_BUCKET -> {
                volume.client().send("PATCH /v1/buckets/big {\"state\":\"closed\"}");
                volume.client().expect(200, "PATCH /v1/buckets/big {\"state\":\"dropped\"}");
            }
            case MOVE_AWAY -> volume.addNode();
        }
        volume.run(Duration.ZERO);
    }
}
