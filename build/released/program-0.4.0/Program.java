import io.gramme.client.Bucket;
import io.gramme.client.ChangeOptions;
import io.gramme.client.ChangePage;
import io.gramme.client.Changes;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.From;
import io.gramme.client.GrammeClient;
import io.gramme.client.Item;
import io.gramme.client.Items;
import io.gramme.client.Lease;
import io.gramme.client.NearCache;
import io.gramme.client.NearCacheOptions;
import io.gramme.client.Patch;
import io.gramme.client.Range;
import io.gramme.client.RegionQuorum;
import io.gramme.client.StrongBucket;
import io.gramme.client.StrongOptions;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Uses the APIs that release 0.4.0 added to the SDK. Needs strong keys and the merge bucket {@code documents}. Throws if
 * the SDK behaves differently from that release.
 */
public final class Program {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private Program() {}

    public static void main(String[] endpoints) {
        String name = "run-" + UUID.randomUUID();
        try (GrammeClient gramme = GrammeClient.builder()
                .endpoint(endpoints[0])
                .region("default")
                .requestTimeout(Duration.ofSeconds(30))
                .build()) {
            Bucket<String, String> bucket = gramme.bucket(name, Codec.utf8(), Codec.utf8());
            followChanges(bucket);
            useCollection(bucket.items("room", Codec.utf8()));
            useDocuments(gramme, name);
            useStrongKeys(gramme, name);
        }
    }

    private static void followChanges(Bucket<String, String> bucket) {
        bucket.put("flag", "on", Context.none(), WriteOptions.defaults().withRegions(RegionQuorum.EACH));
        Map<String, String> copy = new HashMap<>();
        try (Changes<String, String> feed = bucket.changes(From.start(), ChangeOptions.defaults())) {
            ChangePage<String, String> page;
            do {
                page = feed.poll(PATIENCE).orElseThrow();
                page.forEach(change -> copy.put(change.key(), change.value()));
            } while (!page.synced());
        }
        expect(Map.of("flag", "on"), copy);
        try (NearCache<String, String> cache = bucket.nearCache(NearCacheOptions.defaults())) {
            expect("on", cache.get("flag").orElseThrow().value());
        }
    }

    private static void useCollection(Items<String, String> room) {
        room.put("1", "first", Context.none());
        room.put("2", "second", Context.none());
        expect(List.of("second", "first"), room.stream(Range.all().reversed()).map(Item::value).toList());
    }

    private static void useDocuments(GrammeClient gramme, String name) {
        expect(5L, gramme.counters("documents").add(name + "-count", 5));
        gramme.sets("documents").add(name + "-tags", "java");
        expect(Set.of("java"), gramme.sets("documents").get(name + "-tags"));
        gramme.documents("documents", Map.class).patch(name, Patch.inc("/views", 1).set("/title", "Hello"));
        expect("Hello", gramme.documents("documents", Map.class).get(name).orElseThrow().value().get("title"));
    }

    private static void useStrongKeys(GrammeClient gramme, String name) {
        StrongBucket<String, Long> stock = gramme.strongBucket(name, Codec.utf8(), Codec.decimal());
        stock.create("apples", 1L);
        stock.compareAndSet("apples", stock.get("apples").orElseThrow(), 10L);
        try (Lease lease = gramme.locks(name).acquire("job", PATIENCE, PATIENCE)) {
            expect(12L, stock.add("apples", 2, StrongOptions.defaults().withFence(lease.token())));
        }
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
