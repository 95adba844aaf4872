package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.examples.sdk.IndexesTour.Member;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the snippet of the guide to indexes against real nodes. */
@WithGramme
class IndexesTourIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void showsTheAdultsOfOneCityOldestFirst(RealCluster cluster) {
        try (GrammeClient gramme = cluster.clientBuilder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build()) {
            Bucket<String, Member> members = gramme.bucket("members", Codec.utf8(), Codec.json(Member.class));
            members.create("m1", new Member("Ghent", 18));
            members.create("m2", new Member("Ghent", 9));
            members.create("m3", new Member("Ghent", 100));
            members.create("m4", new Member("Leuven", 40));

            List<String> shown = new ArrayList<>();
            IndexesTour.showAdults(gramme, (key, member) -> shown.add(key + " " + member.age()));
            assertThat(shown).containsExactly("m3 100", "m1 18");
        }
    }
}
