package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three ordinary tasks of an application, written with indexes and run with concurrent writers on real nodes. */
@WithGramme
@Tag("slow")
class IndexesIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int RACES = 50;

    private final RealCluster cluster;

    @AutoClose
    private final GrammeClient client;

    record User(String email) {}

    record Order(String status, int revision) {}

    record Player(long score) {}

    IndexesIT(RealCluster cluster) {
        this.cluster = cluster;
        client = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    private static <V> Index<String, V> build(Index<String, V> index, String... fields) {
        index.create(fields);
        index.awaitReady(TIMEOUT);
        return index;
    }

    private <V> Documents<String, V> documents(String bucket, Class<V> type) {
        cluster.enableDocuments(bucket);
        return client.documents(bucket, type);
    }

    private static List<String> keys(Index<String, ?> index, Match match) {
        return index.stream(match.keysOnly()).map(Row::key).toList();
    }

    /** The writes are already in flight together. */
    private static void race(CompletableFuture<?>... writes) {
        CompletableFuture.allOf(writes).join();
    }

    @Test
    void aUserIsFoundByExactlyTheAddressThatAGetReturns() {
        Documents<String, User> users = documents("indexed-users", User.class);
        Index<String, User> byEmail = build(users.index("by-email"), "/email");
        for (int i = 0; i < 2 * RACES; i++) {
            String id = "u" + i;
            users.create(id, new User(id + "@old"));
            // A change races with another change, or with a save of the unchanged address.
            String rival = id + (i % 2 == 0 ? "@other" : "@old");
            race(
                    users.async().patch(id, Patch.set("/email", id + "@new")),
                    users.async().patch(id, Patch.set("/email", rival)));

            String current = users.get(id).orElseThrow().value().email();
            for (String address : List.of(id + "@old", id + "@new", id + "@other")) {
                assertThat(keys(byEmail, Match.equalTo(address)))
                        .isEqualTo(address.equals(current) ? List.of(id) : List.of());
            }
        }
        assertThat(keys(byEmail, Match.all())).hasSize(2 * RACES).doesNotHaveDuplicates();
    }

    @Test
    void anIndexDoesNotMakeAnAddressUnique() {
        Bucket<String, User> users = client.bucket("indexed-sign-ups", Codec.utf8(), Codec.json(User.class));
        Index<String, User> byEmail = build(users.index("by-email"), "/email");
        race(users.async().create("u1", new User("a@b")), users.async().create("u2", new User("a@b")));
        assertThat(keys(byEmail, Match.equalTo("a@b"))).containsExactly("u1", "u2");
    }

    @Test
    void anOrderIsListedUnderEachConcurrentStatusUntilItIsResolved() {
        Bucket<String, Order> orders = client.bucket("indexed-orders", Codec.utf8(), Codec.json(Order.class));
        Index<String, Order> byStatus = build(orders.index("by-status"), "/status");
        for (int i = 0; i < RACES; i++) {
            String id = "o" + i;
            Context open = orders.create(id, new Order("open", 0)).context();
            race(
                    orders.async().put(id, new Order("paid", 1), open),
                    orders.async().put(id, new Order("cancelled", 1), open));

            assertThat(keys(byStatus, Match.equalTo("open"))).isEmpty();
            assertThat(keys(byStatus, Match.equalTo("cancelled"))).containsExactly(id);
            List<Row<String, Order>> paid =
                    byStatus.stream(Match.equalTo("paid")).toList();
            assertThat(paid).map(Row::key).containsExactly(id);
            assertThat(paid.get(0).siblings().all()).hasSize(2);

            orders.put(id, new Order("refunded", 2), paid.get(0).context());
        }
        assertThat(byStatus.stream(Match.all()).map(row -> row.value().status()))
                .hasSize(RACES)
                .containsOnly("refunded");
    }

    @Test
    void listsManyOrdersOfOneStatusHoweverOftenTheyWereSaved() {
        Bucket<String, Order> orders = client.bucket("indexed-backlog", Codec.utf8(), Codec.json(Order.class));
        List<String> ids = IntStream.range(1000, 2100).mapToObj(i -> "o" + i).toList();
        for (int from = 0; from < ids.size(); from += 50) {
            race(ids.subList(from, from + 50).stream()
                    .map(id -> orders.async().create(id, new Order("open", 0)))
                    .toArray(CompletableFuture[]::new));
        }
        Index<String, Order> byStatus = build(orders.index("by-status"), "/status");
        for (int i = 0; i < 110; i++) {
            orders.update("o1000", () -> new Order("open", 0), order -> new Order("open", order.revision() + 1));
        }
        assertThat(keys(byStatus, Match.equalTo("open").withLimit(400))).isEqualTo(ids);

        assertThat(orders.indexes()).map(IndexStatus::name).containsExactly("by-status");
        assertThatThrownBy(() -> byStatus.create("/revision")).isInstanceOf(ConflictException.class);
        assertThat(byStatus.drop()).isTrue();
        assertThatThrownBy(() -> byStatus.find(Match.all())).hasMessageContaining("no-such-index");
    }

    @Test
    void aLeaderboardHasOneRowPerPlayer() {
        Documents<String, Player> players = documents("indexed-players", Player.class);
        Index<String, Player> byScore = players.index("by-score");
        assertThat(byScore.create("/score").warnings()).anyMatch(warning -> warning.contains("counter"));
        byScore.awaitReady(TIMEOUT);
        // The player p1 gains 1 point 200 times, p2 gains 2 and p3 gains 3.
        Runnable play = () ->
                IntStream.range(0, 150).forEach(i -> players.patch("p" + (i % 3 + 1), Patch.inc("/score", i % 3 + 1)));
        CompletableFuture<Void> games = CompletableFuture.allOf(Stream.generate(
                        () -> CompletableFuture.runAsync(play, task -> new Thread(task).start()))
                .limit(4)
                .toArray(CompletableFuture[]::new));

        Match topTen = Match.all().reversed().withLimit(10);
        do {
            // A player whose score is changing may be missing, but is never listed twice or with another score.
            RowPage<String, Player> page = byScore.find(topTen);
            assertThat(page.rows()).map(Row::key).doesNotHaveDuplicates();
            assertThat(page.values()).isSortedAccordingTo(Comparator.comparingLong(player -> -player.score()));
            assertThat(page.rows())
                    .allSatisfy(row -> assertThat(row.term())
                            .containsExactly(BigDecimal.valueOf(row.value().score())));
        } while (!games.isDone());
        games.join();

        assertThat(byScore.find(topTen).values()).containsExactly(new Player(600), new Player(400), new Player(200));
        // A find of an exact sum needs an owner that holds all increments, which a repairing read ensures.
        players.get("p3", ReadOptions.defaults().withR(3));
        Await.until(
                "the sum is not indexed",
                TIMEOUT,
                () -> keys(byScore, Match.equalTo(600)).equals(List.of("p3")) ? "" : "p3 is missing");
    }
}
