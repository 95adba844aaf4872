import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.IndexStatus;
import io.gramme.client.Match;
import io.gramme.client.Row;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Uses the APIs that release 0.6.0 added to the SDK. Throws if the SDK behaves differently from that release. */
public final class Program {
    private Program() {}

    public static void main(String[] endpoints) {
        try (GrammeClient gramme = GrammeClient.builder()
                .endpoint(endpoints[0])
                .requestTimeout(Duration.ofSeconds(30))
                .build()) {
            Bucket<String, String> orders = gramme.bucket("run-" + UUID.randomUUID(), Codec.utf8(), Codec.utf8());
            orders.put("a", "{\"lines\":[{\"item\":\"Apple\"},{\"item\":\"Pear\"}]}", Context.none());
            orders.put("b", "{\"lines\":[{\"item\":\"PEAR\"}]}", Context.none());
            Index<String, String> byItem = orders.index("by-item");
            byItem.createIgnoringCase("/lines/item");
            IndexStatus status = byItem.awaitReady(Duration.ofMinutes(1));
            expect(true, status.ignoresCase());
            expect(true, status.entersArrays());
            expect(false, status.hasOverflowed());
            expect(List.of("a"), byItem.stream(Match.equalTo("apple")).map(Row::key).toList());
            expect(2L, byItem.count(Match.equalTo("pear")));
            expect(0L, byItem.async().count(Match.equalTo("plum")).join());
            expect(true, byItem.drop());
        }
    }

    private static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new IllegalStateException("expected " + expected + " but got " + actual);
        }
    }
}
