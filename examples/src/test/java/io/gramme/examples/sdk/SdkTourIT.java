package io.gramme.examples.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.Bucket;
import io.gramme.client.Cleared;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Sibling;
import io.gramme.client.StrongBucket;
import io.gramme.client.Watch;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.WithGramme;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Checks that the SDK guide's snippets behave as documented. */
@WithGramme
class SdkTourIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void everySnippetRuns(RealCluster cluster) {
        try (GrammeClient client = patientClient(cluster)) {
            runSnippets(client);
        }
        String address = cluster.running().get(0).data().getAuthority();
        Await.until("the whole program", PATIENCE, () -> greeting(address));
    }

    private static void runSnippets(GrammeClient client) {
        SdkTour tour = new SdkTour(client);
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Watch watch = tour.watch(
                now -> now.all().stream().map(Sibling::value).forEach(seen::add), Throwable::printStackTrace)) {
            tour.readAndWrite();
            Await.until(watch + " saw " + seen, PATIENCE, () -> seen.contains("milk, bread") ? "" : "no bread yet");
        }
        assertThat(List.of(tour.update(7), tour.update(3))).containsExactly(7L, 7L);
        assertThat(tour.inSession()).isEqualTo("eggs");
        assertThat(tour.batch()).isGreaterThanOrEqualTo(2);
        assertThat(tour.login("eve")).isTrue();
        assertThat(tour.lengths().join()).isGreaterThanOrEqualTo(2);
        List<String> keys = new CopyOnWriteArrayList<>();
        tour.keys(keys::add).join();
        assertThat(keys).contains("alice");
        tour.order("17", "tea");
        tour.order("17", "tea");
        assertThat(notes(client).getAll("17").all()).hasSize(1);
    }

    @Test
    void strongKeySnippetsRun(RealCluster cluster) {
        try (GrammeClient client = patientClient(cluster)) {
            StrongTour tour = new StrongTour(client);
            assertThat(List.of(tour.reserve("ann", "1"), tour.reserve("ann", "2")))
                    .containsExactly(true, false);
            assertThat(List.of(tour.nextInvoice(), tour.nextInvoice())).containsExactly(1L, 2L);
            assertThat(List.of(tour.score(7), tour.score(3))).containsExactly(7L, 7L);
            assertThat(List.of(tour.credit("ann", "p1", 50), tour.credit("ann", "p1", 50), tour.credit("ann", "p2", 5)))
                    .containsExactly(50L, 50L, 55L);
            assertThat(tour.view()).containsExactly(1L, 1L);

            StrongBucket<String, String> settings = client.strongBucket("settings", Codec.utf8(), Codec.utf8());
            settings.put("theme", "blue");
            tour.darken();
            assertThat(settings.get("theme").orElseThrow().value()).isEqualTo("dark blue");

            tour.runJob("worker-1", List.of("read", "send"));
            assertThat(client.strongBucket("progress", Codec.utf8(), Codec.utf8())
                            .get("report")
                            .orElseThrow()
                            .value())
                    .isEqualTo("send");
            assertThat(client.locks("jobs").holder("report")).isEmpty();
        }
    }

    @Test
    void collectionSnippetsRun(RealCluster cluster) {
        try (GrammeClient client = patientClient(cluster)) {
            runSnippets(new CollectionsTour(client));
        }
    }

    private static void runSnippets(CollectionsTour tour) {
        Instant noon = Instant.parse("2026-03-01T12:00:00Z");
        for (int minute = -2; minute < 3; minute++) {
            tour.record(noon.plusSeconds(60L * minute), "v" + minute);
        }
        assertThat(tour.latest()).containsExactly("v2", "v1", "v0", "v-1", "v-2");
        assertThat(tour.since(noon)).containsExactly("v0", "v1", "v2");
        assertThat(tour.clearBefore(noon)).isEqualTo(2);
        assertThat(tour.latest()).containsExactly("v2", "v1", "v0");
        List<Cleared> progress = new ArrayList<>();
        assertThat(tour.countAndClear(progress::add)).isEqualTo(3);
        assertThat(progress).last().isEqualTo(new Cleared(3, Optional.empty()));
        assertThat(tour.latest()).isEmpty();
    }

    /** The snippet's client has the default timeouts, which may be too short on a busy machine. */
    private static String greeting(String address) {
        try {
            return SdkTour.whole(address).equals("hello") ? "" : "another greeting";
        } catch (GrammeException busy) {
            return String.valueOf(busy.getMessage());
        }
    }

    private static Bucket<String, String> notes(GrammeClient client) {
        return client.bucket("notes", Codec.utf8(), Codec.utf8());
    }

    private static GrammeClient patientClient(RealCluster cluster) {
        return cluster.clientBuilder()
                .requestTimeout(PATIENCE)
                .attemptTimeout(PATIENCE)
                .build();
    }
}
