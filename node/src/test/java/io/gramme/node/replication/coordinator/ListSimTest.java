package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.list.ScanPage;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Listings by hash, below feature level 4, compared with a read of every key that may exist. */
class ListSimTest {
    private static final byte[] CART = bytes("cart");

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static ListRequest request(String prefix, long fromHash, int limit, boolean withValues) {
        return request(prefix, fromHash, limit, withValues, null);
    }

    private static ListRequest request(String prefix, long fromHash, int limit, boolean withValues, Integer r) {
        Selection selection = new Selection.OfBucket(CART, bytes(prefix), false);
        ListRequest.Detail detail = withValues ? ListRequest.Detail.VALUES : ListRequest.Detail.NAMES;
        return new ListRequest(
                selection, ListPosition.atHash(fromHash), limit, detail, r, 2_000, "l", new RequestTimeline());
    }

    private record FullListing(List<ListedKey> keys, int unreadPartitions, int pages) {
        Set<String> names() {
            Set<String> names = new TreeSet<>();
            keys.forEach(listed -> names.add(new String(listed.key().name(), StandardCharsets.UTF_8)));
            return names;
        }
    }

    private static FullListing listAll(TestCluster cluster, TestNode node, String prefix, int limit) {
        List<ListedKey> keys = new ArrayList<>();
        int unreadPartitions = 0;
        long fromHash = 0;
        for (int pages = 1; ; pages++) {
            ListRequest request = request(prefix, fromHash, limit, false);
            Page page = (Page) cluster.<ListResult>await(callback -> node.coordinator.list(request, callback));
            assertThat(page.keys()).hasSizeLessThanOrEqualTo(limit);
            keys.addAll(page.keys());
            unreadPartitions += page.omissions();
            if (page.next() == null) {
                return new FullListing(keys, unreadPartitions, pages);
            }
            assertThat(Long.compareUnsigned(page.next().hash(), fromHash))
                    .as("progress")
                    .isPositive();
            fromHash = page.next().hash();
        }
    }

    private static void writeRandomKeys(TestCluster cluster, Random random, int writes) {
        for (int i = 0; i < writes; i++) {
            Key key = Key.of(random.nextInt(4) == 0 ? "other" : "cart", "k" + random.nextInt(60));
            TestNode node = cluster.node(random.nextInt(cluster.nodes.size()));
            if (random.nextInt(3) == 0) {
                Mutation delete = new Mutation.Delete(1, true);
                node.put(new WriteRequest(
                        key, delete, null, null, WriteRequest.Options.DEFAULT, "d", Deadline.after(2_000)));
            } else {
                node.put(key, "v" + i, null);
            }
        }
    }

    private static Set<String> readAll(TestCluster cluster, TestNode node, String prefix) {
        Set<String> found = new TreeSet<>();
        for (int k = 0; k < 60; k++) {
            String name = "k" + k;
            if (name.startsWith(prefix) && node.get(Key.of("cart", name)) instanceof ReadResult.Found) {
                found.add(name);
            }
        }
        return found;
    }

    @Test
    void everyPageSizeFindsExactlyTheKeysThatReadsFindInRingOrder() {
        for (int seed = 1; seed <= 12; seed++) {
            Random random = new Random(seed);
            TestCluster cluster = new TestCluster(5);
            writeRandomKeys(cluster, random, 150);
            cluster.runFor(100);
            String prefix = random.nextBoolean() ? "" : "k" + random.nextInt(6);
            TestNode coordinator = cluster.node(random.nextInt(5));
            FullListing listing = listAll(cluster, coordinator, prefix, 1 + random.nextInt(70));
            assertThat(listing.names()).as("seed %d", seed).isEqualTo(readAll(cluster, coordinator, prefix));
            assertThat(listing.keys()).hasSameSizeAs(listing.names());
            assertThat(listing.unreadPartitions()).isZero();
            for (int i = 1; i < listing.keys().size(); i++) {
                long previousHash = listing.keys().get(i - 1).key().hash();
                assertThat(Long.compareUnsigned(
                                previousHash, listing.keys().get(i).key().hash()))
                        .isLessThanOrEqualTo(0);
            }
        }
    }

    @Test
    void aReplicaThatMissedDeletionsResurrectsNoKey() {
        TestCluster cluster = new TestCluster(3);
        for (int i = 0; i < 30; i++) {
            CoordinationSimTest.written(cluster.node(0).put(Key.of("cart", "k" + i), "v", null));
        }
        cluster.runFor(100);
        cluster.kill(cluster.node(2));
        for (int i = 0; i < 30; i += 2) {
            Mutation delete = new Mutation.Delete(1, true);
            CoordinationSimTest.written(cluster.node(0)
                    .put(new WriteRequest(
                            Key.of("cart", "k" + i),
                            delete,
                            null,
                            null,
                            WriteRequest.Options.DEFAULT,
                            "d",
                            Deadline.after(2_000))));
        }
        assertThat(listAll(cluster, cluster.node(0), "", 7).names())
                .as("one owner down")
                .hasSize(15);
        cluster.revive(cluster.node(2));
        for (TestNode node : cluster.nodes) {
            FullListing listing = listAll(cluster, node, "", 7);
            assertThat(listing.names()).as("through n%d", node.index).hasSize(15);
            assertThat(listing.unreadPartitions()).isZero();
        }
    }

    @Test
    void partitionsWithoutAQuorumAreCountedAndNeverTreatedAsEmpty() {
        TestCluster cluster = new TestCluster(5);
        Set<String> allNames = new HashSet<>();
        for (int i = 0; i < 60; i++) {
            CoordinationSimTest.written(cluster.node(0).put(Key.of("cart", "k" + i), "v", null));
            allNames.add("k" + i);
        }
        cluster.runFor(100);
        cluster.kill(cluster.node(3));
        cluster.kill(cluster.node(4));
        FullListing listing = listAll(cluster, cluster.node(0), "", 1_000);
        assertThat(listing.unreadPartitions()).isPositive();
        Set<String> expected = new TreeSet<>();
        for (String name : allNames) {
            int[] owners = cluster.replicaSet(Key.of("cart", name)).toArray();
            if (Arrays.stream(owners).filter(owner -> owner < 3).count() >= 2) {
                expected.add(name);
            }
        }
        assertThat(listing.names()).isEqualTo(expected);
    }

    @Test
    void failsInsteadOfReturningAnEmptyPageIfNothingIsReadable() {
        TestCluster cluster = new TestCluster(3);
        cluster.kill(cluster.node(1));
        cluster.kill(cluster.node(2));
        ListResult result =
                cluster.await(callback -> cluster.node(0).coordinator.list(request("", 0, 10, false), callback));
        assertThat(CoordinationSimTest.failure(result).reason()).isEqualTo(RequestFailure.Reason.NOT_ENOUGH_REPLICAS);
        ListRequest readQuorumOne = request("", 0, 10, false, 1);
        assertThat(cluster.<ListResult>await(
                        callback -> cluster.node(0).coordinator.list(readQuorumOne, callback)))
                .isInstanceOf(Page.class);
    }

    @Test
    void valuesComeWithTheirSiblingsAndContext() {
        TestCluster cluster = new TestCluster(3);
        cluster.node(0).put(Key.of("cart", "a"), "one", null);
        cluster.node(1).put(Key.of("cart", "a"), "two", null);
        cluster.runFor(50);
        Page page = (Page) cluster.<ListResult>await(
                callback -> cluster.node(2).coordinator.list(request("", 0, 10, true), callback));
        assertThat(page.keys()).hasSize(1);
        assertThat(Objects.requireNonNull(page.keys().get(0).view()).siblings()).hasSize(2);
    }

    @Test
    void aPageEndsAtItsValueLimitAndTheNextOneContinues() {
        TestCluster cluster = new TestCluster(3);
        String large = "v".repeat(512 << 10);
        for (int i = 0; i < 60; i++) {
            CoordinationSimTest.written(cluster.node(0).put(Key.of("cart", "k" + i), large, null));
        }
        Set<String> seen = new TreeSet<>();
        Long fromHash = 0L;
        int pages = 0;
        while (fromHash != null) {
            ListRequest request = request("", fromHash, 1_000, true);
            Page page = (Page) cluster.<ListResult>await(
                    callback -> cluster.node(0).coordinator.list(request, callback));
            assertThat(page.keys()).hasSizeLessThanOrEqualTo(17 + 16);
            assertThat(page.omissions()).isZero();
            page.keys()
                    .forEach(listed ->
                            assertThat(seen.add(listed.key().toString())).isTrue());
            fromHash = page.next() == null ? null : page.next().hash();
            pages++;
        }
        assertThat(seen).hasSize(60);
        assertThat(pages).isGreaterThan(1);
    }

    @Test
    void limitsConcurrentListings() {
        TestCluster cluster = new TestCluster(3);
        List<ListResult> results = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            cluster.node(0).coordinator.list(request("", 0, 10, false), results::add);
        }
        assertThat(results)
                .as("one bucket gets 13 of the 16 slots")
                .hasSize(7)
                .allSatisfy(
                        result -> assertThat(CoordinationSimTest.failure(result).reason())
                                .isEqualTo(RequestFailure.Reason.OVERLOADED));
        cluster.runFor(3_000);
        assertThat(results).hasSize(20);
    }

    @Test
    void aScanPageRoundTripsAndCorruptionIsRefused() throws MalformedRecordException {
        ScanPage page = new ScanPage(
                List.of(
                        new ScanPage.Entry(Key.of("cart", "a"), -7, false, 0),
                        new ScanPage.Entry(Key.of("cart", "bb"), 7, true, 99)),
                -3,
                false,
                true);
        byte[] bytes = page.encode();
        assertThat(ScanPage.decode(bytes, CART)).isEqualTo(page);
        for (int length = 0; length < bytes.length; length++) {
            byte[] truncated = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> ScanPage.decode(truncated, CART)).isInstanceOf(MalformedRecordException.class);
        }
        Random random = new Random(178);
        for (int round = 0; round < 10_000; round++) {
            byte[] mutated = bytes.clone();
            mutated[random.nextInt(mutated.length)] = (byte) random.nextInt();
            try {
                ScanPage.decode(mutated, CART);
            } catch (MalformedRecordException e) {
                assertThat(e.getMessage()).isNotBlank();
            }
        }
    }
}
