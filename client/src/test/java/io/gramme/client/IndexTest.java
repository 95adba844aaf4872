package io.gramme.client;

import static io.gramme.client.ScriptedCluster.blocking;
import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finds, and the management of indexes. */
class IndexTest {
    private static final ScriptedResult BUILDING = ok("""
            {"name":"i","fields":["/a"],"state":"building","readyPartitions":9,"partitions":16,"pendingNodes":["n3"]}""");
    private static final ScriptedResult READY = ok("""
            {"name":"i","fields":["/a"],"state":"ready","readyPartitions":16,"partitions":16,"pendingNodes":[]}""");
    private static final ScriptedResult UNKNOWN = problem(404, "no-such-index");

    private static ScriptedResult page(String next, String... keys) {
        return ok(Stream.of(keys)
                .map(key -> "{\"key\":\"" + key + "\",\"term\":[1],\"siblings\":[{\"text\":\"v\"}]}")
                .collect(Collectors.joining(
                        ",", "{\"rows\":[", next.isEmpty() ? "]}" : "],\"next\":\"" + next + "\"}")));
    }

    private static AsyncIndex<String, String> index(ScriptedCluster cluster) {
        return cluster.bucket.async().index("i");
    }

    @Test
    void sendsEveryPartOfTheMatchWithExactNumbers() {
        ScriptedCluster cluster = blocking(page(""), page(""), page(""), page(""));
        Index<String, String> index = cluster.bucket.index("a.b");
        index.find(Match.all().withCursor("").reversed().reversed());
        index.find(Match.equalTo("9\"&", 9_007_199_254_740_993L, null, true, DayOfWeek.MONDAY));
        index.find(Match.equalTo((Object[]) null).prefix("a+\"").keysOnly().withR(3));
        index.find(Match.all()
                .from(new BigDecimal("0.10000000000000000001"))
                .to(1.1f)
                .reversed()
                .withLimit(5)
                .withCursor("c+/"));
        assertThat(cluster.requests())
                .map(request -> URLDecoder.decode(request, StandardCharsets.UTF_8))
                .containsExactly(
                        "GET /v1/find/chat/a.b",
                        "GET /v1/find/chat/a.b?eq=[\"9\\\"&\",9007199254740993,null,true,\"MONDAY\"]",
                        "GET /v1/find/chat/a.b?eq=[null]&prefix=a+\"&r=3&values=false",
                        "GET /v1/find/chat/a.b?cursor=c+/&from=0.10000000000000000001&limit=5&reverse=true&to=1.1");
        assertThat(cluster.listenerEvents).containsOnly("find ok");
    }

    @Test
    void rejectsValuesThatAreNotScalars() {
        for (Object value : List.of(Double.NaN, Float.NEGATIVE_INFINITY, Instant.EPOCH, List.of("a"))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> Match.equalTo(value))
                    .withMessageContaining(value.toString());
        }
        assertThatIllegalArgumentException().isThrownBy(Match::equalTo);
        assertThatIllegalArgumentException().isThrownBy(() -> Match.all().withLimit(1001));
    }

    @Test
    void decodesKeysItemsTermsAndSiblings() {
        ScriptedResult page = ok("""
                {"rows":[
                 {"keyBase64":"YQ==","term":[9007199254740993.10,"1",null],"context":"c1","siblings":[{"text":"v"}]},
                 {"key":"b","sort":"s","term":[false,1e99999999999],"context":"c2",
                  "siblings":[{"text":"x"},{"text":"y"}]}],"next":"n"}""");
        ScriptedCluster cluster = blocking(page, page);
        RowPage<String, String> found = cluster.bucket.index("i").find(Match.all());
        Row<String, String> plain = found.rows().get(0);
        Row<String, String> item = found.rows().get(1);

        assertThat(found.next()).contains("n");
        assertThat(found.rows()).map(Row::key).containsExactly("a", "b");
        assertThat(plain.sort(Codec.utf8())).isEmpty();
        assertThat(plain.term()).containsExactly(new BigDecimal("9007199254740993.10"), "1", null);
        assertThat(plain.value()).isEqualTo("v");
        assertThat(item.sort(Codec.utf8())).contains("s");
        assertThat(item.term()).containsExactly(false, Double.POSITIVE_INFINITY);
        assertThat(item.context()).isEqualTo(new Context("c2"));
        assertThat(item.siblings().all()).map(Sibling::value).containsExactly("x", "y");
        assertThatThrownBy(item::value)
                .isInstanceOf(SiblingsException.class)
                .hasMessageContainingAll("the key " + item.key(), "withResolver");
        assertThat(cluster.bucket
                        .withResolver(values -> String.join("+", values))
                        .index("i")
                        .find(Match.all())
                        .values())
                .containsExactly("v", "x+y");
    }

    @Test
    void aRowLacksItsValueOnlyOnRequest() {
        ScriptedResult page = ok("{\"rows\":[{\"key\":\"a\",\"term\":[1]}]}");
        Index<String, String> index = blocking(page, page, ok("{}")).bucket.index("i");
        Row<String, String> row = index.find(Match.all().keysOnly()).rows().get(0);
        assertThat(row.term()).containsExactly(BigDecimal.ONE);
        assertThatIllegalStateException().isThrownBy(row::context).withMessageContaining("keysOnly");
        assertThatThrownBy(() -> index.find(Match.all())).isInstanceOf(TransportException.class);
        assertThatThrownBy(() -> index.find(Match.all())).isInstanceOf(TransportException.class);
    }

    @Test
    void continuesAfterAnEmptyPage() {
        ScriptedResult[] pages = {page("c1", "a"), page("c2"), page("", "b")};
        ScriptedCluster cluster = blocking(pages);
        assertThat(cluster.bucket.index("i").stream(Match.all().withLimit(1)).map(Row::key))
                .containsExactly("a", "b");

        ScriptedCluster async = new ScriptedCluster(pages);
        List<String> keys = new ArrayList<>();
        async.wire
                .run(index(async).forEach(Match.all().withLimit(1), row -> keys.add(row.key())))
                .join();
        assertThat(keys).containsExactly("a", "b");
        assertThat(async.requests()).isEqualTo(cluster.requests()).endsWith("GET /v1/find/chat/i?cursor=c2&limit=1");
    }

    @Test
    void mapsTheProblemsOfIndexes() {
        Index<String, String> index = blocking(
                        problem(503, "index-building"),
                        UNKNOWN,
                        problem(409, "index-overflow"),
                        problem(404, "no-such-route"),
                        problem(409, "conflict"))
                .bucket
                .index("i");
        assertThatThrownBy(() -> index.find(Match.all()))
                .isInstanceOfSatisfying(
                        UnavailableException.class,
                        e -> assertThat(e.retryable()).isTrue());
        for (String message : List.of("no-such-index", "index-overflow", "does not support indexes")) {
            assertThatThrownBy(() -> index.find(Match.all()))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining(message);
        }
        assertThatThrownBy(() -> index.create("/b")).isInstanceOf(ConflictException.class);
    }

    @Test
    void spreadsFindsOverAllNodes() {
        ScriptedCluster cluster = new ScriptedCluster();
        for (int i = 0; i < 100; i++) {
            cluster.responses.add(page(""));
            cluster.wire.run(index(cluster).find(Match.all())).join();
        }
        assertThat(cluster.wire.dataRequests())
                .map(sent -> sent.node().getPort())
                .containsOnly(7070, 7071, 7072, 7073);
    }

    @Test
    void aFindIsNotHedgedAtTheLatencyOfGets() {
        ScriptedCluster cluster = new ScriptedCluster();
        for (int i = 0; i < 300; i++) {
            cluster.responses.add(ok("v"));
            cluster.wire.run(cluster.bucket.async().get("k")).join();
        }
        cluster.wire.sent.clear();
        cluster.responses.addAll(List.of(ScriptedResult.response(50, 200, Map.of(), "{\"rows\":[]}"), page("")));
        cluster.wire.run(index(cluster).find(Match.all())).join();
        assertThat(cluster.requests()).hasSize(1);
    }

    @Test
    void createsListsAndDrops() {
        ScriptedCluster cluster =
                blocking(BUILDING, ok("{\"indexes\":[{\"name\":\"i\",\"state\":\"ready\"}]}"), ok("{}"), UNKNOWN);
        Documents<String, String> documents = new Documents<>(new AsyncDocuments<>(cluster.bucket.async()));
        assertThat(documents.index("i").create("/a", "/b\""))
                .isEqualTo(new IndexStatus("i", List.of("/a"), false, 9, 16, List.of("n3"), List.of()));
        assertThat(cluster.request(0).body()).asString().isEqualTo("{\"fields\":[\"/a\",\"/b\\\"\"]}");
        assertThat(cluster.request(0).target()).doesNotContain("timeout");
        assertThat(documents.indexes()).singleElement().matches(IndexStatus::ready);
        assertThat(documents.index("i").drop()).isTrue();
        assertThat(documents.index("i").drop()).isFalse();
        assertThat(cluster.requests())
                .startsWith("PUT /v1/indexes/chat/i", "GET /v1/indexes/chat", "DELETE /v1/indexes/chat/i");
        assertThatIllegalStateException()
                .isThrownBy(() -> documents.items("room", Codec.utf8()).index("i"));
    }

    @Test
    void createsAnIndexThatIgnoresCase() {
        ScriptedCluster cluster = blocking(
                ok("{\"ignoreCase\":true,\"entersArrays\":true,\"overflow\":false}"), ok("{\"overflow\":true}"));
        Index<String, String> index = cluster.bucket.index("i");
        assertThat(index.createIgnoringCase("/a"))
                .matches(status -> status.ignoresCase() && status.entersArrays() && !status.hasOverflowed());
        assertThat(cluster.request(0).body()).asString().isEqualTo("{\"fields\":[\"/a\"],\"ignoreCase\":true}");
        assertThat(index.status())
                .matches(status -> !status.ignoresCase() && !status.entersArrays() && status.hasOverflowed());
    }

    @Test
    void countsTheRowsOfAllPagesOrFails() {
        ScriptedCluster cluster = blocking(page("1", "a", "b"), page("2"), page("", "c"), page("1", "a"), UNKNOWN);
        Index<String, String> index = cluster.bucket.index("i");
        assertThat(index.count(Match.all().withLimit(1))).isEqualTo(3);
        assertThat(cluster.requests()).endsWith("GET /v1/find/chat/i?cursor=2&limit=1000&values=false");
        assertThatThrownBy(() -> index.count(Match.all())).isInstanceOf(InvalidRequestException.class);
    }

    @Test
    void aDropWhoseResponseWasLostSucceeds() {
        ScriptedCluster cluster = new ScriptedCluster(ScriptedResult.reset(1), UNKNOWN);
        assertThat(cluster.wire.run(index(cluster).drop()).join()).isTrue();
    }

    @Test
    void waitsThroughALateDefinitionAndAnOutage() {
        ScriptedCluster cluster = new ScriptedCluster(
                builder -> builder.maxAttempts(1), UNKNOWN, BUILDING, problem(503, "overloaded"), READY);
        assertThat(cluster.wire
                        .run(index(cluster).awaitReady(Duration.ofSeconds(Long.MAX_VALUE)))
                        .join())
                .matches(IndexStatus::ready);
    }

    @Test
    void aWaitEndsAtItsTimeoutWithTheProgress() {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.responses.addAll(Collections.nCopies(10, BUILDING));
        assertThatThrownBy(cluster.wire.run(index(cluster).awaitReady(Duration.ofSeconds(1)))::join)
                .hasCauseInstanceOf(UnavailableException.class)
                .hasMessageContaining("9 of 16 partitions and waits for the nodes [n3]");
    }

    @Test
    void aWaitForAnUnknownIndexEndsBeforeItsTimeout() {
        ScriptedCluster cluster = new ScriptedCluster();
        cluster.responses.addAll(Collections.nCopies(AsyncIndex.MAX_UNKNOWN_POLLS + 1, UNKNOWN));
        assertThatThrownBy(cluster.wire.run(index(cluster).awaitReady(Duration.ofHours(1)))::join)
                .hasCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void aWaitEndsOnAnInterruptOrWhenTheClientCloses() {
        ScriptedCluster cluster = blocking(BUILDING, BUILDING);
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> cluster.bucket.index("i").awaitReady(Duration.ofHours(1)))
                .isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();

        CompletableFuture<IndexStatus> waiting = index(cluster).awaitReady(Duration.ofHours(1));
        cluster.client.close();
        assertThatThrownBy(waiting::join).hasMessageContaining("the client is closed");
    }
}
