package io.gramme.client;

import static io.gramme.client.ScriptedCluster.blocking;
import static io.gramme.client.ScriptedCluster.ok;
import static io.gramme.client.ScriptedCluster.problem;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RangesTest {
    private static final String PAGE = """
            {"bucket":"chat","key":"room","items":[
             {"sort":"a\\"\\u00fc","context":"c1","etag":"e1","later":{"items":[1]},"siblings":[
               {"tag":"t1","contentType":"application/json","lastModified":"2026-03-01T10:00:00Z",
                "expires":"2026-03-02T10:00:00.250Z","metadata":{"text":"no"},"value":{"n": 1.50}}]},
             {"siblings":[{"text":"x"},{"base64":"eQ=="}],"sortBase64":"Yg==","context":"c2"}
            ],"next":"n/1"}""";

    private static ScriptedResult page(String nextCursor, String... sortKeys) {
        return ok(Stream.of(sortKeys)
                .map(sortKey -> "{\"sort\":\"" + sortKey + "\",\"siblings\":[{\"text\":\"v\"}]}")
                .collect(Collectors.joining(
                        ",", "{\"items\":[", nextCursor.isEmpty() ? "]}" : "],\"next\":\"" + nextCursor + "\"}")));
    }

    @Test
    void sendsEveryPartOfTheRange() {
        ScriptedCluster cluster = blocking(page(""), page(""), page("", "a"));
        cluster.collection.range(Range.all().withCursor(""));
        cluster.collection.range(Range.prefix("a b")
                .from("a&")
                .to(new byte[] {-1})
                .reversed()
                .withLimit(5)
                .withR(3)
                .withCursor("c+/"));
        assertThat(cluster.collection
                        .sortKeys(Range.all().after(7L, SortKeys.longs()))
                        .keys())
                .containsExactly("a");
        assertThat(cluster.requests())
                .containsExactly(
                        "GET /v1/items/chat/room",
                        "GET /v1/items/chat/room?prefix=a%20b&from=a%26&to=%FF&r=3&reverse=true&limit=5&cursor=c%2B%2F",
                        "GET /v1/items/chat/room?from=0000000000000000007%60&values=false");
        assertThat(cluster.listenerEvents).containsOnly("range ok");
    }

    @Test
    void rejectsSwappedBoundsAndLimitsOutsideAPage() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Range.all().from("b").to("a"))
                .withMessageContaining("'b' is above the upper bound 'a'");
        assertThatIllegalArgumentException().isThrownBy(() -> Range.all().withLimit(0));
        assertThatIllegalArgumentException().isThrownBy(() -> Range.all().withLimit(1001));
    }

    @Test
    void anExclusiveLowerBoundMayEqualTheUpperBound() {
        assertThat(Range.all().after("a", Codec.utf8()).to("a"))
                .isEqualTo(Range.all().from("a").to("a"));
    }

    @Test
    void decodesValuesContextsAndTimes() {
        ItemPage<String, String> page = blocking(ok(PAGE)).collection.range(Range.all());
        assertThat(page.next()).hasValue("n/1");
        assertThat(page.items()).map(Item::sort).containsExactly("a\"ü", "b");
        Versioned<String> first = page.items().get(0).versioned();
        assertThat(first.value()).isEqualTo("{\"n\": 1.50}");
        assertThat(first.context()).isEqualTo(new Context("c1"));
        assertThat(first.etag()).isEqualTo("e1");
        assertThat(first.lastModified()).isEqualTo(Instant.parse("2026-03-01T10:00:00Z"));
        assertThat(first.expires()).isEqualTo(Instant.parse("2026-03-02T10:00:00.250Z"));
    }

    @Test
    void resolvesSiblingsAndOtherwiseFailsOnlyTheirItem() {
        ScriptedCluster cluster = blocking(ok(PAGE), ok(PAGE));
        Item<String, String> conflict =
                cluster.collection.range(Range.all()).items().get(1);
        assertThatThrownBy(conflict::value).isInstanceOf(SiblingsException.class);
        assertThat(conflict.siblings().all()).map(Sibling::value).containsExactly("x", "y");
        assertThat(conflict.context()).isEqualTo(new Context("c2"));
        Items<String, String> resolving = cluster.collection.withResolver(Resolver.merging(String::concat));
        assertThat(resolving.range(Range.all()).values()).endsWith("xy");
    }

    @Test
    void aTruncatedPageIsAnErrorAndNeverTheEndOfTheRange() {
        ScriptedCluster cluster = blocking();
        Items<String, byte[]> collection =
                cluster.client.bucket("chat", Codec.utf8(), Codec.bytes()).items("room", Codec.utf8());
        Stream<String> truncated =
                Stream.iterate(0, n -> n < PAGE.length(), n -> n + 1).map(n -> PAGE.substring(0, n));
        Stream.concat(truncated, Stream.of("{}", "[]", PAGE + "x")).forEach(body -> {
            cluster.responses.add(ok(body));
            assertThatThrownBy(() -> collection.range(Range.all()), "%s", body).isInstanceOf(TransportException.class);
        });
        cluster.responses.add(ok(PAGE));
        assertThat(collection.range(Range.all()).items().get(0).value())
                .asString(UTF_8)
                .startsWith("{");
    }

    /** Paging must not end early at a page that is short or empty (datastax/cassandra#1735). */
    @Test
    void continuesAcrossShortAndEmptyPages() {
        ScriptedResult[] pages = {page("1"), page("2", "a"), page("3"), page("4"), page("5", "b", "c"), page("")};
        Range range = Range.prefix("p").withLimit(2);
        ScriptedCluster cluster = blocking(pages);
        assertThat(cluster.collection.stream(range).map(Item::sort)).containsExactly("a", "b", "c");
        assertThat(cluster.requests()).hasSize(6).endsWith("GET /v1/items/chat/room?prefix=p&limit=2&cursor=5");
        assertThat(blocking(pages).collection.allSortKeys(range)).containsExactly("a", "b", "c");

        ScriptedCluster asyncCluster = new ScriptedCluster(pages);
        List<String> visited = new ArrayList<>();
        asyncCluster
                .wire
                .run(asyncCluster.collection.async().forEach(range, item -> visited.add(item.sort())))
                .join();
        assertThat(visited).containsExactly("a", "b", "c");
    }

    @Test
    void aStreamRequestsOnlyThePagesThatItNeeds() {
        ScriptedCluster cluster = blocking(page("1", "a", "b"), page("2", "c", "d"));
        Stream<Item<String, String>> stream = cluster.collection.stream(Range.all());
        assertThat(cluster.requests()).isEmpty();
        assertThat(stream.limit(2).toList()).hasSize(2);
        assertThat(cluster.requests()).hasSize(1);
    }

    @Test
    void aPageWithoutAQuorumFailsTheStream() {
        Iterator<Item<String, String>> items =
                blocking(page("1", "a"), problem(503, "quorum-failed")).collection.stream(Range.all())
                        .iterator();
        assertThat(items.next().sort()).isEqualTo("a");
        assertThatThrownBy(items::hasNext).isInstanceOf(UnavailableException.class);
    }

    @Test
    void cancellingForEachStopsAtTheCurrentItem() {
        ScriptedCluster cluster = new ScriptedCluster(page("1", "a", "b"), page(""));
        List<CompletableFuture<Void>> running = new ArrayList<>();
        List<String> visited = new ArrayList<>();
        running.add(cluster.collection.async().forEach(Range.all(), item -> {
            visited.add(item.sort());
            running.get(0).cancel(false);
        }));
        cluster.wire.run(running.get(0));
        assertThat(visited).containsExactly("a");
        assertThat(cluster.requests()).hasSize(1);
    }
}
