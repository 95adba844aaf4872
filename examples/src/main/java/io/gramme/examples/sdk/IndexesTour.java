package io.gramme.examples.sdk;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.Index;
import io.gramme.client.Match;
import java.time.Duration;
import java.util.function.BiConsumer;

/** The source of the snippet in the guide to indexes. */
public final class IndexesTour {
    private IndexesTour() {}

    /** A value of the bucket {@code members}. */
    public record Member(String city, int age) {}

    /** Shows the adult members in Ghent, oldest first. */
    public static void showAdults(GrammeClient gramme, BiConsumer<String, Member> show) {
        Bucket<String, Member> members = gramme.bucket("members", Codec.utf8(), Codec.json(Member.class));
        Index<String, Member> byCity = members.index("by-city");
        byCity.create("/city", "/age");
        byCity.awaitReady(Duration.ofMinutes(1));

        Match adults = Match.equalTo("Ghent").from(18).reversed();
        byCity.stream(adults).forEach(row -> show.accept(row.key(), row.value()));
    }
}
