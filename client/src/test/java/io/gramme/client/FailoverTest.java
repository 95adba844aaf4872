package io.gramme.client;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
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

    static Stream<Named<Consumer<RegionCluster.FakeRegion>>> outages() {
        return Stream.of(
                Named.of("refused connections", refusing -> refusing.fault = sent -> ScriptedResult.refused()),
                Named.of("no responses", silent -> silent.fault = sent -> ScriptedResult.silence()),
                Named.of("no quorum", degraded -> degraded.aliveNodes = 1),
                Named.of("drained", drained -> drained.drained = true),
                Named.of("leaving", leaving -> leaving.state = "leaving"));
    }

    private void failOver() {
        cluster.eu.fault = sent -> ScriptedResult.refused();
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("us");
    }

    @ParameterizedTest
    @MethodSource("outages")
    void movesToTheFirstOtherRegionAfterThreeSeconds(Consumer<RegionCluster.FakeRegion> outage) {
        assertThat(cluster.read()).isEqualTo("eu");
        outage.accept(cluster.eu);

        cluster.bucket.async().get("k");
        cluster.feeds.advance(ofMillis(2900));
        assertThat(cluster.regionChanges).isEmpty();
        cluster.feeds.advance(ofMillis(1700));

        assertThat(cluster.read()).isEqualTo("us");
        assertThat(cluster.readFor(ofSeconds(60))).isEqualTo("us");
        assertThat(cluster.regionChanges).containsExactly("eu>us");
        assertThat(cluster.client.region()).contains("us");
    }

    @Test
    void skipsAFillingRegionAndMovesToItOnceItServes() {
        cluster.us.state = "filling";
        cluster.eu.fault = sent -> ScriptedResult.refused();
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("ap");

        cluster.us.state = "serving";
        assertThat(cluster.readFor(ofSeconds(8))).isEqualTo("us");
    }

    @Test
    void aClientWhoseRegionWasRemovedStartsInTheNext() {
        cluster.regionsByName.remove("eu");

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
        assertThat(cluster.regionChanges).containsExactly("eu>us", "us>eu");
        cluster.feeds.advance(ofSeconds(3));
        assertThat(cluster.feeds.wire.pendingTimers())
                .as("the probes have ended")
                .isZero();
    }

    @Test
    void failuresInAHealthyRegionDoNotMoveTheClient() {
        // As with regions=each while another region is unreachable.
        cluster.eu.fault =
                sent -> RegionCluster.isRingRequest(sent) ? null : RegionCluster.problem(503, "quorum-failed");
        assertThat(cluster.readFor(ofSeconds(30))).isEqualTo("quorum-failed");

        cluster.eu.fault = sent -> sent.node().getHost().equals("eu1") ? ScriptedResult.silence() : null;
        cluster.eu.aliveNodes = 2;
        assertThat(cluster.readFor(ofSeconds(30))).isEqualTo("eu");

        cluster.eu.fault = sent -> RegionCluster.isRingRequest(sent)
                ? RegionCluster.problem(429, "rate-limited")
                : RegionCluster.problem(503, "overloaded");
        cluster.readFor(ofSeconds(30));
        assertThat(cluster.regionChanges).isEmpty();
    }

    @Test
    void failedOperationsOfABatchCountAsFailures() {
        cluster.read();
        cluster.eu.aliveNodes = 1;
        cluster.eu.fault = sent ->
                RegionCluster.isRingRequest(sent) ? null : ScriptedCluster.ok("{\"results\":[{\"status\":503}]}");
        Batch batch = cluster.client.batch();
        batch.get(cluster.bucket, "k");
        batch.send();

        cluster.feeds.advance(ofSeconds(4));

        assertThat(cluster.regionChanges).containsExactly("eu>us");
    }

    @Test
    void aWriteKeepsItsRequestIdAndASessionItsContext() {
        RegionCluster slowCluster = new RegionCluster(
                "eu1", builder -> builder.region("eu").failover("us").requestTimeout(ofSeconds(10)));
        AsyncBucket<String, String> sessionBucket =
                slowCluster.bucket.in(slowCluster.client.session()).async();
        slowCluster
                .feeds
                .wire
                .run(sessionBucket.put("mine", "v", Context.none()))
                .join();
        slowCluster.eu.fault = sent -> ScriptedResult.silence();

        CompletableFuture<WriteResult> write = slowCluster.feeds.wire.run(sessionBucket.put("k", "v", Context.none()));
        slowCluster.feeds.wire.run(sessionBucket.get("mine")).join();

        assertThat(write.join().context().token()).isEqualTo("c-us");
        List<SentRequest> sent = slowCluster.feeds.wire.dataRequests();
        List<SentRequest> attempts = sent.subList(1, sent.size() - 1);
        assertThat(attempts).extracting(RegionCluster::region).contains("eu", "us");
        assertThat(attempts)
                .extracting(attempt -> attempt.request().headers().get("Idempotency-Key"))
                .containsOnly("id-2");
        assertThat(sent.get(sent.size() - 1).request().headers()).containsEntry("Gramme-Read-After", "c-eu");
    }

    @Test
    void aFeedStaysInTheRegionOfItsCursor() {
        cluster.read();
        FeedReader<String, String> feed =
                new FeedReader<>(cluster.bucket.async(), From.now(), ChangeOptions.defaults(), () -> {});
        feed.start();
        cluster.feeds.lastResponse().send(FeedCluster.cursorLine("c1"));
        cluster.feeds.lastResponse().reset();
        cluster.feeds.onConnect = FeedCluster.Response::reset;

        failOver();
        cluster.feeds.advance(ofSeconds(10));

        assertThat(cluster.feeds.responses)
                .hasSizeGreaterThan(3)
                .allMatch(response -> response.node.getHost().startsWith("eu"));
        assertThat(feed.fatalFailure()).isNull();
    }

    @Test
    void aNearCacheStartsAgainWithTheFeedOfTheNewRegion() {
        failOver();
        cluster.feeds.onConnect =
                feed -> feed.send(FeedCluster.cursorLine("c", "\"caughtUp\":true,\"behindMillis\":0"));
        AsyncNearCache<String, String> cache = cluster.bucket
                .nearCache(NearCacheOptions.defaults().withMaxStaleness(ofSeconds(60)))
                .async();
        cluster.feeds.advance(ofMillis(10));
        cluster.feeds.wire.run(cache.get("k")).join();
        assertThat(cache.stats().entries()).isEqualTo(1);
        cluster.feeds.onConnect = feed -> {};
        cluster.eu.fault = sent -> null;

        cluster.feeds.advance(ofSeconds(7));

        assertThat(cluster.regionChanges).endsWith("us>eu");
        assertThat(cache.stats().entries()).isZero();
        assertThat(cluster.feeds.responses.get(0).closed).isTrue();
        assertThat(cluster.feeds.lastResponse().node.getHost()).startsWith("eu");
    }
}
