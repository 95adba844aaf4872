import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.Codec;
import io.gramme.client.Documents;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.IndexStatus;
import io.gramme.client.Match;
import io.gramme.client.Patch;
import io.gramme.client.Row;
import io.gramme.client.RowPage;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Uses the APIs that release 0.5.0 added to the SDK. Needs strong keys and the merge bucket {@code documents}. Throws if
 * the SDK behaves differently from that release.
 */
public final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Program() {}

    public static void main(String[] endpoints) {
        String name = "run-" + UUID.randomUUID();
        try (GrammeClient gramme = GrammeClient.builder()
                .endpoint(endpoints[0])
                .requestTimeout(Duration.ofSeconds(30))
                .build()) {
            Bucket<String, String> bucket = gramme.bucket(name, Codec.utf8(), Codec.utf8());
            findByField(bucket);
            changeDocument(gramme.documents("documents", Map.class), name);
            gramme.strongBucket(name + "-strong", Codec.utf8(), Codec.utf8()).create("leader", "n1");
            followStrongKeys(gramme.bucket(name + "-strong", Codec.utf8(), Codec.utf8()));
        }
    }

    private static void findByField(Bucket<String, String> orders) {
        orders.update("a", () -> "", absent -> "{\"city\":\"Ghent\",\"total\":30}");
        orders.update("b", () -> "", absent -> "{\"city\":\"Ghent\",\"total\":5}");
        orders.update("c", () -> "", absent -> "{\"city\":\"Liège\",\"total\":30}");
        Index<String, String> byCity = orders.index("by-city");
        byCity.create("/city", "/total");
        byCity.awaitReady(PATIENCE);
        expect(List.of("by-city"), orders.indexes().stream().map(IndexStatus::name).toList());
        expect(List.of("a"), byCity.stream(Match.equalTo("Ghent").from(10)).map(Row::key).toList());
        RowPage<String, String> first = byCity.find(Match.all().reversed().keysOnly().withLimit(1));
        expect("c", first.rows().get(0).key());
        Match rest = Match.all().reversed().keysOnly().withCursor(first.next().orElseThrow());
        expect(List.of("a", "b"), byCity.stream(rest).map(Row::key).toList());
        expect(true, byCity.drop());
    }

    @SuppressWarnings("rawtypes")
    private static void changeDocument(Documents<String, Map> documents, String key) {
        expect(Optional.empty(), documents.updateIfExists(key, document -> document));
        documents.create(key, Map.of("address", Map.of("city", "Ghent", "zip", "9000")));
        documents.patch(
                key,
                Patch.replace("/address", Map.of("city", "Liège")),
                WriteOptions.defaults().ifExists().withTtl(Duration.ofHours(1)).renewingTtl());
        expect(true, documents.get(key).orElseThrow().expires() != null);
        Map updated = documents.update(key, Map::of, document -> Map.of("address", document.get("address"), "new", "yes"));
        expect(Map.of("address", Map.of("city", "Liège"), "new", "yes"), updated);
        expect(updated, documents.get(key).orElseThrow().value());
    }

    private static void followStrongKeys(Bucket<String, String> bucket) {
        Map<String, Boolean> isStrong = new HashMap<>();
        try (Changes<String, String> feed = bucket.changes(From.start(), ChangeOptions.defaults().withStrong(true))) {
            ChangePage<String, String> page;
            do {
                page = feed.poll(PATIENCE).orElseThrow();
                page.forEach(change -> isStrong.put(change.key(), change.isStrong()));
            } while (!page.synced());
        }
        expect(Map.of("leader", true), isStrong);
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
