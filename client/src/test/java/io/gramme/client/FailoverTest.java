package io.gramme.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.Fate;
import io.gramme.client.VirtualWire.Sent;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Failover with the client's real requests, on virtual time. {@link FailoverCoreTest} covers the exact times. */
class FailoverTest {
    private final RegionCluster cluster = new RegionCluster(
            "eu1,ap1", builder -> builder.environment(Map.of("GRAMME_REGION", "eu", "GRAMME_FAILOVER", "us, ap")));

    static Stream<Named<Consumer<RegionCluster.Site>>> outages() {
        return Stream.of(
                Named.of("refused connections", site -> site.fault = sent -> Fate.refused()),
                Named.of("no responses", site -> site.fault = sent -> Fate.silence()),
                Named.of("no quorum", site -> site.alive = 1),
                Named.of("drained", site -> site.drained = true),
                Named.of("leaving", site -> site.state = "leaving"));
    }

    private void failOver() {
        cluster.eu.fault = sent -> Fate.refused();
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("us");
    }

    @ParameterizedTest
    @MethodSource("outages")
    void movesToTheFirstOtherRegionAfterThreeSeconds(Consumer<RegionCluster.Site> outage) {
        assertThat(cluster.read()).isEqualTo("eu");
        outage.accept(cluster.eu);

        cluster.bucket.async().get("k");
        cluster.feeds.pass(ofMillis(2900));
        assertThat(cluster.changes).isEmpty();
        cluster.feeds.pass(ofMillis(1700));

        assertThat(cluster.read()).isEqualTo("us");
        assertThat(cluster.readFor(ofSeconds(60))).isEqualTo("us");
        assertThat(cluster.changes).containsExactly("eu>us");
        assertThat(cluster.client.region()).contains("us");
    }

    @Test
    void skipsARegionThatCannotServeAndMovesUpLater() {
        cluster.us.state = "filling";
        cluster.eu.fault = sent -> Fate.refused();
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("ap");

        cluster.us.state = "serving";
        assertThat(cluster.readFor(ofSeconds(8))).isEqualTo("us");
    }

    @Test
    void aClientWhoseRegionWasRemovedStartsInTheNext() {
        cluster.sites.remove("eu");

        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("us");
    }

    @Test
    void returnsOnlyWhenEveryNodeReportsASmallLag() {
        failOver();
        cluster.us.lagSeconds.put("us3", 40);
        cluster.eu.fault = sent -> null;
        assertThat(cluster.readFor(ofSeconds(60))).isEqualTo("us");

        cluster.us.lagSeconds.clear();
        assertThat(cluster.readFor(ofSeconds(7))).isEqualTo("eu");
        assertThat(cluster.changes).containsExactly("eu>us", "us>eu");
        cluster.feeds.pass(ofSeconds(3));
        assertThat(cluster.feeds.time.timers()).as("the probes have ended").isZero();
    }

    @Test
    void failuresInAHealthyRegionDoNotMoveTheClient() {
        // As with regions=each while another region is unreachable.
        cluster.eu.fault = sent -> RegionCluster.isRing(sent) ? null : RegionCluster.problem(503, "quorum-failed");
        assertThat(cluster.readFor(ofSeconds(30))).isEqualTo("quorum-failed");

        cluster.eu.fault = sent -> sent.node().getHost().equals("eu1") ? Fate.silence() : null;
        cluster.eu.alive = 2;
        assertThat(cluster.readFor(ofSeconds(30))).isEqualTo("eu");

        cluster.eu.fault = sent -> RegionCluster.isRing(sent)
                ? RegionCluster.problem(429, "rate-limited")
                : RegionCluster.problem(503, "overloaded");
        cluster.readFor(ofSeconds(30));
        assertThat(cluster.changes).isEmpty();
    }

    @Test
    void failedOperationsOfABatchCountAsFailures() {
        cluster.read();
        cluster.eu.alive = 1;
        cluster.eu.fault =
                sent -> RegionCluster.isRing(sent) ? null : ScriptedCluster.ok("{\"results\":[{\"status\":503}]}");
        Batch batch = cluster.client.batch();
        batch.get(cluster.bucket, "k");
        batch.send();

        cluster.feeds.pass(ofSeconds(4));

        assertThat(cluster.changes).containsExactly("eu>us");
    }

    @Test
    void aWriteKeepsItsRequestIdAndASessionItsContext() {
        RegionCluster longTimeout = new RegionCluster(
                "eu1", builder -> builder.region("eu").failover("us").requestTimeout(ofSeconds(10)));
        AsyncBucket<String, String> session =
                longTimeout.bucket.in(longTimeout.client.session()).async();
        longTimeout.feeds.time.run(session.put("mine", "v", Context.none())).join();
        longTimeout.eu.fault = sent -> Fate.silence();

        CompletableFuture<WriteResult> write = longTimeout.feeds.time.run(session.put("k", "v", Context.none()));
        longTimeout.feeds.time.run(session.get("mine")).join();

        assertThat(write.join().context().token()).isEqualTo("c-us");
        List<Sent> sent = longTimeout.feeds.time.data();
        List<Sent> attempts = sent.subList(1, sent.size() - 1);
        assertThat(attempts).extracting(RegionCluster::region).contains("eu", "us");
        assertThat(attempts)
                .extracting(one -> one.request().headers().get("Idempotency-Key"))
                .containsOnly("id-2");
        assertThat(sent.get(sent.size() - 1).request().headers()).containsEntry("Gramme-Read-After", "c-eu");
    }

    @Test
    void aFeedStaysInTheRegionOfItsCursor() {
        cluster.read();
        FeedReader<String, String> feed =
                new FeedReader<>(cluster.bucket.async(), From.now(), ChangeOptions.defaults(), () -> {});
        feed.start();
        cluster.feeds.last().send(FeedCluster.cursor("c1"));
        cluster.feeds.last().reset();
        cluster.feeds.onConnect = FeedCluster.Response::reset;

        failOver();
        cluster.feeds.pass(ofSeconds(10));

        assertThat(cluster.feeds.responses)
                .hasSizeGreaterThan(3)
                .allMatch(one -> one.node.getHost().startsWith("eu"));
        assertThat(feed.fatal()).isNull();
    }

    @Test
    void aNearCacheStartsAgainWithTheFeedOfTheNewRegion() {
        failOver();
        cluster.feeds.onConnect = feed -> feed.send(FeedCluster.cursor("c", "\"caughtUp\":true,\"behindMillis\":0"));
        AsyncNearCache<String, String> cache = cluster.bucket
                .nearCache(NearCacheOptions.defaults().withMaxStaleness(ofSeconds(60)))
                .async();
        cluster.feeds.pass(ofMillis(10));
        cluster.feeds.time.run(cache.get("k")).join();
        assertThat(cache.stats().entries()).isEqualTo(1);
        cluster.feeds.onConnect = feed -> {};
        cluster.eu.fault = sent -> null;

        cluster.feeds.pass(ofSeconds(7));

        assertThat(cluster.changes).endsWith("us>eu");
        assertThat(cache.stats().entries()).isZero();
        assertThat(cluster.feeds.responses.get(0).closed).isTrue();
        assertThat(cluster.feeds.last().node.getHost()).startsWith("eu");
    }
}
