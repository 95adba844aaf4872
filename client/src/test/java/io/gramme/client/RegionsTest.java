package io.gramme.client;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.RingView.RingRegion;
import io.gramme.client.VirtualWire.ScriptedResult;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice of a client's region, and the option {@code regions}. */
class RegionsTest {
    private static final WriteOptions EACH = WriteOptions.defaults().withRegions(RegionQuorum.EACH);
    private static final ReadOptions MAJORITY = ReadOptions.defaults().withRegions(RegionQuorum.MAJORITY);
    private static final RegionsReached TWO_OF_THREE = new RegionsReached(2, 3, "eu");

    @ParameterizedTest
    @ValueSource(strings = {"us1,eu1", "us1", "us-balancer,eu-balancer"})
    void aConfiguredRegionReceivesEveryRequestIncludingTheFirst(String endpoints) {
        RegionCluster cluster = new RegionCluster(endpoints, builder -> builder.region("eu"));

        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("eu");
        cluster.eu.fault = sent -> ScriptedResult.refused();
        assertThat(cluster.readFor(ofSeconds(10))).isEqualTo("no-answer");
        assertThat(cluster.regionsOfRequests()).containsExactly("eu");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRegionWithoutAnEndpointIsLeftWhenTheEndpointsLeadToAnotherCluster(boolean hasOtherAuthority) {
        RegionCluster cluster = new RegionCluster("us-balancer", builder -> builder.region("eu"));
        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("eu");

        cluster.us.fault = sent -> hasOtherAuthority
                ? EndpointGuardTest.failedHandshake("Received fatal alert: unrecognized_name")
                : RegionCluster.problem(421, "wrong-cluster");

        assertThat(cluster.readFor(ofSeconds(35))).isEqualTo("wrong-cluster");
        cluster.us.fault = sent -> null;
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("eu");
    }

    /** The driver of csharp-driver#88 took the region of whichever endpoint responded first. */
    @ParameterizedTest
    @ValueSource(strings = {"eu1,us1", "eu-balancer,us-balancer"})
    void endpointsInSeveralRegionsAreRefusedWithoutARegion(String endpoints) {
        RegionCluster cluster = new RegionCluster(endpoints, builder -> builder);
        cluster.readFor(Duration.ofMillis(100));
        int requestsBefore = cluster.feeds.wire.dataRequests().size();

        assertThatThrownBy(cluster.feeds.wire.run(cluster.bucket.async().put("k", "v", Context.none()))::join)
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContainingAll("several regions", " is in eu", " is in us", "region(\"eu\")", "outcome NONE");
        assertThat(cluster.readFor(ofSeconds(40))).isEqualTo("mixed-regions");
        assertThat(cluster.feeds.wire.dataRequests()).hasSize(requestsBefore);

        cluster.regionsByName.remove("us");
        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("eu");
    }

    @Test
    void endpointsInOneRegionNeedNoSetting() {
        RegionCluster cluster = new RegionCluster("us1,us-balancer", builder -> builder);
        assertThat(cluster.client.region()).isEmpty();

        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("us");
        assertThat(cluster.client.region()).contains("us");
        assertThat(cluster.regionsOfRequests()).containsExactly("us");
    }

    @Test
    void aClusterOfOneRegionCostsNoFurtherRequestOrTimer() {
        RegionCluster cluster = new RegionCluster("eu1,eu-balancer", builder -> builder);
        cluster.regionsByName.keySet().retainAll(List.of("eu"));

        assertThat(cluster.readFor(ofSeconds(5))).isEqualTo("eu");
        assertThat(cluster.feeds.wire.sent)
                .filteredOn(RegionCluster::isRingRequest)
                .as("one for the ring, and two to confirm each of the other members")
                .hasSize(5);
        assertThat(cluster.feeds.wire.pendingTimers()).isZero();
    }

    @Test
    void rejectsAnUnknownRegionAndListsTheExistingOnes() {
        RegionCluster cluster = new RegionCluster("eu1", builder -> builder.region("europe"));

        assertThatThrownBy(cluster.feeds.wire.run(cluster.bucket.async().get("k"))::join)
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("no region europe; use one of [eu, us, ap]");
        cluster.eu.name = "europe";
        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("eu");
    }

    @Test
    void aRunningClientSurvivesTheRenamingOfItsRegion() {
        RegionCluster cluster = new RegionCluster("eu1,us1", builder -> builder.region("eu"));
        cluster.read();
        cluster.eu.name = "europe";

        assertThat(cluster.readFor(ofSeconds(40))).isEqualTo("eu");
    }

    @Test
    void theClusterOfAnEarlierReleaseIsTheRegionDefault() {
        ScriptedCluster cluster = new ScriptedCluster(builder -> builder.region("default"), ScriptedCluster.ok("v"));

        assertThat(cluster.wire
                        .run(cluster.bucket.async().get("k"))
                        .join()
                        .orElseThrow()
                        .regions())
                .isNull();
    }

    @Test
    void aClientThatCannotFindItsRegionReportsWhy() {
        RegionCluster cluster = new RegionCluster("eu1", builder -> builder.region("eu"));
        cluster.eu.fault = sent -> ScriptedResult.refused();
        assertThatThrownBy(cluster.feeds.wire.run(cluster.bucket.async().put("k", "v", Context.none()))::join)
                .cause()
                .isInstanceOf(TransportException.class)
                .hasMessageContainingAll("region eu are not known", "http://eu1:7070: refused", "outcome NONE");

        cluster.eu.fault = sent -> RegionCluster.problem(401, "unauthorized");
        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("unauthorized");
        cluster.eu.fault = sent -> null;
        assertThat(cluster.readFor(ofSeconds(2))).isEqualTo("eu");
    }

    @Test
    void watchesAndFeedsWaitForTheNodesOfTheRegion() {
        RegionCluster cluster = new RegionCluster("us1", builder -> builder.region("eu"));
        List<String> notified = new ArrayList<>();
        cluster.eu.fault = sent ->
                RegionCluster.isRingRequest(sent) ? null : ScriptedResult.response(50, 200, Map.of("etag", "e"), "v");

        cluster.bucket.watch("k", siblings -> notified.add(siblings.all().get(0).value()));
        cluster.bucket.nearCache();
        cluster.feeds.advance(ofSeconds(1));

        assertThat(notified).containsExactly("v");
        assertThat(cluster.regionsOfRequests()).containsExactly("eu");
        assertThat(cluster.feeds.responses)
                .singleElement()
                .matches(feed -> feed.node.getHost().startsWith("eu"));
    }

    @Test
    void aRegionThatIsNotServingHasItsOwnException() {
        RegionCluster cluster = new RegionCluster("us1", builder -> builder);
        cluster.us.state = "filling";

        assertThatThrownBy(cluster.feeds.wire.run(cluster.bucket.async().get("k"))::join)
                .cause()
                .isInstanceOf(RegionNotServingException.class);
    }

    @Test
    void theRingListsAllRegions() {
        RegionCluster cluster = new RegionCluster("us1", builder -> builder);
        cluster.us.lagSeconds.putAll(Map.of("us1", 7, "us2", 7, "us3", 7));
        cluster.feeds.wire.respondsImmediately = true;

        RingView ring = cluster.client.ring();

        assertThat(ring.region()).isEqualTo("us");
        assertThat(ring.regions().get(0))
                .isEqualTo(new RingRegion(
                        0, "eu", "serving", 3, true, List.of("eu1:7070", "eu2:7070", "eu3:7070"), ofSeconds(7)));
        assertThat(ring.regions().get(1).lag()).isNull();
    }

    @Test
    void singleRequestsSendTheOptionAndReportTheRegionsReached() {
        Map<String, String> header = Map.of("gramme-regions", "2/3; local=eu");
        ScriptedResult stored = ScriptedResult.response(1, 204, header, "");
        ScriptedCluster cluster = ScriptedCluster.blocking(
                stored,
                stored,
                stored,
                ScriptedResult.response(1, 200, header, "v"),
                ScriptedResult.response(1, 404, header, ""));

        assertThat(cluster.bucket.put("k", "v", Context.none(), EACH.withW(1)).regions())
                .isEqualTo(TWO_OF_THREE);
        assertThat(cluster.collection.delete("s", new Context("c"), EACH).regions())
                .isEqualTo(TWO_OF_THREE);
        assertThat(cluster.client
                        .documents("chat")
                        .patch("k", Patch.inc("/n", 1), EACH)
                        .regions())
                .isEqualTo(TWO_OF_THREE);
        assertThat(cluster.bucket.get("k", MAJORITY.withR(1)).orElseThrow().regions())
                .isEqualTo(TWO_OF_THREE);
        assertThat(cluster.collection
                        .getAll("s", MAJORITY.withPr(1).withConsistent())
                        .regions())
                .isEqualTo(TWO_OF_THREE);

        assertThat(cluster.requests())
                .extracting(line -> line.replaceAll(".*[?&]regions=(\\w+).*", "$1"))
                .containsExactly("each", "each", "each", "majority", "majority");
    }

    @Test
    void batchesSendTheOptionAndReportTheRegionsReached() {
        String result = "{\"status\":200,\"regions\":\"2/3; local=eu\"}";
        ScriptedCluster cluster = new ScriptedCluster(
                ScriptedCluster.ok("{\"results\":[" + String.join(",", result, result, result) + "]}"));
        Batch batch = cluster.client.batch();
        CompletableFuture<Siblings<String>> read = batch.get(cluster.collection, "s", MAJORITY.withR(1));
        CompletableFuture<WriteResult> put = batch.put(cluster.bucket, "k", "v", Context.none(), EACH);
        CompletableFuture<WriteResult> added = batch.add(cluster.client.counters("likes"), "k", 1, EACH);
        assertThatThrownBy(() -> batch.get(cluster.bucket, "k", MAJORITY.withConsistent()))
                .hasMessageContaining("single request");

        cluster.wire.run(batch.send()).join();

        assertThat(List.of(
                        read.join().regions(),
                        put.join().regions(),
                        added.join().regions()))
                .containsOnly(TWO_OF_THREE);
        assertThat(new String(cluster.request(0).body(), StandardCharsets.UTF_8))
                .containsSubsequence(
                        "\"r\":1,\"regions\":\"majority\"", "\"regions\":\"each\"", "\"regions\":\"each\"");
    }

    @Test
    void invalidSettingsAreRefused() {
        GrammeClient.Builder builder = GrammeClient.builder().endpoint("eu1");
        VirtualWire wire = new VirtualWire(sent -> ScriptedResult.refused());

        assertThatThrownBy(() -> builder.region("e_u")).hasMessageContaining("'e_u' is not a valid region name");
        assertThatThrownBy(() -> builder.failover("us").build(wire)).hasMessageContaining("region is not set");
        assertThatThrownBy(() -> builder.region("US").build(wire)).hasMessageContaining("name us twice");
    }
}
