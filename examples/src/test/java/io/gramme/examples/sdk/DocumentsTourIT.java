package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.GrammeClient;
import io.gramme.examples.sdk.DocumentsTour.Post;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Runs the snippets of the guide to documents against real nodes. */
@WithGramme
class DocumentsTourIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @AutoClose
    private final GrammeClient client;

    private final DocumentsTour tour;

    DocumentsTourIT(RealCluster cluster) {
        List.of("hits", "follows", "posts", "polls").forEach(cluster::enableDocuments);
        client = cluster.clientBuilder()
                .requestTimeout(PATIENCE)
                .attemptTimeout(PATIENCE)
                .build();
        tour = new DocumentsTour(client);
    }

    @Test
    void theSnippetsHaveTheirDocumentedEffects() {
        assertThat(tour.count()).isEqualTo(1);
        assertThat(tour.follow()).containsExactly("bob");
        assertThat(tour.patch()).isEqualTo(new Post("Hello", 1, List.of("java")));
        tour.react("+1/~");
        tour.clearTags();
        tour.emphasize();
        tour.batch();
        assertThat(client.documents("posts").get("42").orElseThrow().value())
                .hasToString("{\"reactions\":{\"+1/~\":1},\"title\":\"Hello!\",\"views\":2}");
        assertThat(client.counters("hits").get("home")).isEqualTo(2);

        assertThat(tour.countInMinute("10:00")).isEqualTo(1);
        assertThat(client.documents("hits").get("home:10:00").orElseThrow().expires())
                .isNotNull();
        tour.vote("soup");
        tour.vote("pasta");
        assertThat(tour.vote("soup")).isEqualTo(Map.of("pasta", 1L, "soup", 2L));
        tour.countOnce("event-1");
        tour.countOnce("event-1");
        assertThat(client.counters("hits").get("signups")).isEqualTo(1);
    }
}
