package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Which addresses receive requests. The conformance suite has the rules that need no other machine. */
class EndpointGuardTest {
    private static final String RING = """
            {"cluster":"ours","epoch":"1","partitions":16,"rows":[%s[1]],"members":[
             {"index":0,"state":"alive","data":"n1:7070"},{"index":1,"state":"alive","data":"n2:7070"}]}""".formatted("[1],".repeat(15));

    private final Map<String, ScriptedResult> faultsByHost = new HashMap<>();
    private final VirtualWire wire = new VirtualWire(this::respond);

    private ScriptedResult respond(SentRequest sent) {
        String host = sent.node().getHost();
        return faultsByHost.getOrDefault(host, ScriptedCluster.ok(RegionCluster.isRingRequest(sent) ? RING : host));
    }

    /** Returns a client that has had the time to fetch the ring and to confirm the members. */
    private Bucket<String, String> connect(String endpoint) {
        Bucket<String, String> bucket = GrammeClient.builder()
                .endpoint(endpoint)
                .token("t")
                .build(wire)
                .bucket("b", Codec.utf8(), Codec.utf8());
        servers(bucket);
        return bucket;
    }

    /** Returns the hosts that serve some gets over several seconds, or the types of their failures. */
    private Set<String> servers(Bucket<String, String> bucket) {
        return IntStream.range(0, 10).mapToObj(i -> get(bucket)).collect(Collectors.toSet());
    }

    private void pause(int seconds) {
        CompletableFuture<Boolean> elapsed = new CompletableFuture<>();
        wire.after(Duration.ofSeconds(seconds), () -> elapsed.complete(true));
        wire.run(elapsed);
    }

    private String get(Bucket<String, String> bucket) {
        pause(1);
        return wire.run(bucket.async().get("k"))
                .handle((found, failure) -> failure == null
                        ? found.orElseThrow().value()
                        : ((GrammeException) Bucket.cause(failure)).failure().type())
                .join();
    }

    @Test
    void aNameForTheMembersAddressesIsNoProxy() {
        wire.addresses.putAll(Map.of("nodes", List.of("10.0.0.1", "10.0.0.2"), "n1", List.of("10.0.0.1")));
        assertThat(servers(connect("nodes"))).containsExactly("n2");
    }

    @Test
    void aLoopbackAddressBesideANodeIsAProxyButNoTunnel() {
        wire.addresses.putAll(Map.of("n1", List.of("10.0.0.1"), VirtualWire.THIS_MACHINE, List.of("10.0.0.1")));
        Bucket<String, String> bucket = connect("localhost");
        assertThat(servers(bucket)).containsExactly("localhost");
        faultsByHost.put("localhost", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("n2");
    }

    @Test
    void aProxyWhoseNodeIsCutOffGetsANewClientStream() {
        Bucket<String, String> bucket = connect("balancer");
        faultsByHost.put("balancer", ScriptedCluster.problem(503, "overloaded"));
        get(bucket);
        assertThat(wire.reconnected).isEmpty();
        faultsByHost.put("balancer", ScriptedCluster.problem(503, "not-enough-replicas"));
        get(bucket);
        assertThat(wire.reconnected).extracting(URI::getHost).containsOnly("balancer");
    }

    @Test
    void nothingLeavesTheMachineInPlainTextAroundATunnel() {
        Bucket<String, String> bucket = connect("localhost");
        faultsByHost.put("localhost", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("no-answer");
        assertThat(wire.sent).allMatch(sent -> sent.node().getHost().equals("localhost"));
    }

    @Test
    void anEncryptedTunnelThatIsDownIsBypassed() {
        Bucket<String, String> bucket = connect("https://localhost:7070");
        faultsByHost.put("localhost", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("n2");
    }

    @Test
    void aProxyThatHangsCostsNoRequestAndRegainsItsTurn() {
        Bucket<String, String> bucket = connect("balancer");
        assertThat(wire.sent).allMatch(sent -> sent.node().getHost().equals("balancer"));
        faultsByHost.put("balancer", ScriptedResult.silence());
        assertThat(servers(bucket)).containsExactly("n2");
        faultsByHost.clear();
        servers(bucket);
        assertThat(servers(bucket)).containsExactly("balancer");
    }

    @Test
    void aMemberIsForgottenIfTheClusterBehindAProxyHasNeverSeenIt() {
        Bucket<String, String> bucket = connect("balancer");
        faultsByHost.put("balancer", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("n2");
        faultsByHost.put("balancer", ScriptedCluster.ok(RING.replace("alive", "unknown")));
        for (int i = 0; i < 4; i++) {
            servers(bucket);
        }
        faultsByHost.put("balancer", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("no-answer");
    }

    @Test
    void aProxyThatSendsATlsAlertIsNotBypassed() {
        Bucket<String, String> bucket = connect("https://balancer:7070");
        faultsByHost.put("balancer", failedHandshake("Remote host terminated the handshake"));
        assertThat(servers(bucket)).containsExactly("n2");
        faultsByHost.put("balancer", failedHandshake("Received fatal alert: unrecognized_name"));
        assertThat(servers(bucket)).containsExactly("no-answer");
    }

    static ScriptedResult failedHandshake(String message) {
        ScriptedResult refused = ScriptedResult.refused();
        Objects.requireNonNull(refused.failure()).initCause(new SSLHandshakeException(message));
        return refused;
    }

    @Test
    void anIdleClientDoesNotRelyOnAnEarlierHang() {
        Bucket<String, String> bucket = connect("balancer");
        faultsByHost.put("balancer", ScriptedResult.silence());
        assertThat(servers(bucket)).containsExactly("n2");
        pause(10);
        faultsByHost.put("balancer", ScriptedCluster.problem(421, "wrong-cluster"));
        assertThat(servers(bucket)).containsExactly("wrong-cluster");
    }

    @Test
    void aFeedReturnsToItsProxy() {
        FeedCluster cluster = new FeedCluster(builder -> GrammeClient.builder().endpoint("127.0.0.1:80"));
        Function<SentRequest, ScriptedResult> script = cluster.script;
        cluster.onRequest = request -> ScriptedCluster.ok("v");
        cluster.wire.run(cluster.bucket.async().get("k"));
        cluster.script = sent -> sent.node().getPort() == 80 ? ScriptedResult.refused() : script.apply(sent);
        cluster.wire.run(cluster.bucket.async().get("k")).join();
        new FeedReader<>(cluster.bucket.async(), From.now(), ChangeOptions.defaults(), () -> {}).start();
        cluster.advance(Duration.ofMillis(10));
        assertThat(cluster.lastResponse().node.getPort()).isNotEqualTo(80);
        cluster.script = script;
        for (int second = 0; second < 10; second++) {
            cluster.lastResponse().send(FeedCluster.cursorLine("c" + second));
            cluster.advance(Duration.ofSeconds(1));
        }
        assertThat(cluster.lastResponse().node.getPort()).isEqualTo(80);
    }

    @Test
    void aPathThatAProxyWouldNotReceiveIsRefused() {
        assertThatThrownBy(() -> connect("http://balancer/staging")).hasMessageContaining("a path is not supported");
        assertThat(servers(connect("http://balancer/v1/"))).containsExactly("balancer");
    }

    @Test
    void aProxyThatLedToAnotherClusterIsNotBypassedWhenItFails() {
        Bucket<String, String> bucket = connect("balancer");
        faultsByHost.put("balancer", ScriptedCluster.problem(421, "wrong-cluster"));
        assertThat(servers(bucket)).containsExactly("wrong-cluster");
        faultsByHost.put("balancer", ScriptedResult.refused());
        assertThat(servers(bucket)).containsExactly("no-answer");
    }

    @Test
    void anOlderNodeOfAnotherClusterGetsNoRequestForData() {
        faultsByHost.put("n2", ScriptedCluster.ok(RING.replace("ours", "theirs")));
        assertThat(servers(connect("n1"))).containsExactly("n1");
    }
}
