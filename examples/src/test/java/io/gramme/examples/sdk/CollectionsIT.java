package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.Batch;
import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.Item;
import io.gramme.client.Items;
import io.gramme.client.KeyQuery;
import io.gramme.client.ListedKey;
import io.gramme.client.PreconditionFailedException;
import io.gramme.client.Range;
import io.gramme.client.Resolver;
import io.gramme.client.Sibling;
import io.gramme.client.SortKeys;
import io.gramme.client.Watch;
import io.gramme.client.WriteOptions;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The SDK's collections against real nodes, which the tests of the SDK's own module cannot start. */
@WithGramme
class CollectionsIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @AutoClose
    private final GrammeClient client;

    CollectionsIT(RealCluster cluster) {
        client = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    private Bucket<String, String> bucket(String name) {
        return client.bucket(name, Codec.utf8(), Codec.utf8());
    }

    @Test
    void anItemBehavesLikeAPlainKeyAndIsIndependentOfIt() {
        Bucket<String, String> bucket = bucket("single").in(client.session());
        Items<String, String> items = bucket.items("k", Codec.utf8());
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Watch watch = items.watch(
                "s", current -> current.all().stream().map(Sibling::value).forEach(seen::add))) {
            bucket.put("k", "plain", Context.none());
            items.create("s", "a", WriteOptions.defaults().withTtl(Duration.ofHours(1)));
            Await.until(watch + " saw no value", TIMEOUT, () -> seen.contains("a") ? "" : seen.toString());
        }
        assertThatThrownBy(() -> items.create("s", "b")).isInstanceOf(PreconditionFailedException.class);
        items.put("s", "b", Context.none());
        assertThat(items.range(Range.all()).items().get(0).siblings().all()).hasSize(2);

        Items<String, String> merging =
                items.withResolver(Resolver.merging((a, b) -> a.compareTo(b) < 0 ? a + b : b + a));
        Item<String, String> item = merging.range(Range.all()).items().get(0);
        assertThat(item.value()).isEqualTo("ab");
        assertThat(item.versioned().expires()).isNotNull();
        assertThat(item.versioned())
                .usingRecursiveComparison()
                .ignoringFields("etag")
                .isEqualTo(merging.get("s").orElseThrow());
        assertThatThrownBy(() -> items.delete("t", item.context())).isInstanceOf(InvalidRequestException.class);
        assertThat(merging.update("s", () -> "", value -> value + "c")).isEqualTo("abc");

        assertThat(bucket.allKeysAndItems(KeyQuery.all())
                        .map(key -> key.sort(Codec.utf8()).orElse("plain")))
                .containsExactlyInAnyOrder("plain", "s");
        items.delete("s", items.range(Range.all()).items().get(0).context());
        assertThat(items.get("s")).isEmpty();
        assertThat(bucket.allKeysAndItems(KeyQuery.all()).map(ListedKey::isItem))
                .containsExactly(false);
    }

    @Test
    void sortKeysMayHoldAnyBytes() {
        Items<byte[], String> items = bucket("any-bytes").items("a/b", Codec.bytes());
        List<byte[]> sortKeys = Stream.of(
                        "\0",
                        "\n",
                        " ",
                        "\"\\",
                        "%2F",
                        "&to=a",
                        "+",
                        ".",
                        "..",
                        "/",
                        "?#",
                        "\u00ff",
                        "\u00ff".repeat(1021))
                .map(text -> text.getBytes(StandardCharsets.ISO_8859_1))
                .toList();
        sortKeys.forEach(sort -> items.put(sort, Arrays.toString(sort), Context.none()));

        assertThat(items.allSortKeys(Range.all().withLimit(1))).containsExactlyElementsOf(sortKeys);
        for (int i = 0; i < sortKeys.size(); i++) {
            byte[] sort = sortKeys.get(i);
            assertThat(items.range(Range.prefix(sort)).values()).first().isEqualTo(Arrays.toString(sort));
            assertThat(items.stream(Range.all().after(sort, Codec.bytes())).map(Item::sort))
                    .containsExactlyElementsOf(sortKeys.subList(i + 1, sortKeys.size()));
        }
    }

    @Test
    void writesInABatchThenReadsCountsAndClearsRanges() {
        Items<Long, String> items = bucket("numbers").items("k", SortKeys.longs());
        Batch batch = client.batch();
        var writes = LongStream.range(-20, 20)
                .mapToObj(n -> batch.put(items, n, "v" + n, Context.none()))
                .toList();
        batch.send().join();
        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());

        Range middle = Range.all().from(-3L, SortKeys.longs()).to(3L, SortKeys.longs());
        assertThat(items.stream(middle.reversed().withLimit(4)).map(Item::sort))
                .containsExactly(2L, 1L, 0L, -1L, -2L, -3L);
        assertThat(items.count(middle).items()).isEqualTo(6);
        assertThat(items.clear(middle).deleted()).isEqualTo(6);
        assertThat(items.count(Range.all()).items()).isEqualTo(34);
    }
}
