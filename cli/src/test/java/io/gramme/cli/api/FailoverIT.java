package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests the CLI sends to the next endpoint when the first one does not serve them. */
class FailoverIT {
    private static final CliRequest PUT = new CliRequest("PUT", "/v1/kv/b/k", Map.of(), new byte[] {1});
    private static final CliRequest GET = CliRequest.get("/v1/kv/b/k");

    private final NodeHttp http = new NodeHttp(
            Duration.ofSeconds(5), Credentials.NONE, new EndpointOrder(new MemberGuard()), this::readTimeout);
    private URI hungEndpoint;
    private int waitsForHungEndpoint;
    private FakeNode first;
    private FakeNode second;

    @BeforeEach
    void start() throws IOException {
        first = new FakeNode();
        second = new FakeNode();
        second.on("GET /v1/kv/b/k", 200, Map.of(), "value").on("PUT /v1/kv/b/k", 204, Map.of(), "");
    }

    @AfterEach
    void stop() {
        first.close();
        second.close();
    }

    private List<URI> endpoints() {
        return List.of(TargetCluster.parseAddress(first.address()), TargetCluster.parseAddress(second.address()));
    }

    private void hangFirst() {
        first.hang();
        hungEndpoint = endpoints().get(0);
    }

    /** Only a hung node reaches its timeout. */
    private Duration readTimeout(URI endpoint, Duration usual) {
        if (!endpoint.equals(hungEndpoint)) {
            return usual.multipliedBy(100);
        }
        waitsForHungEndpoint++;
        return usual.dividedBy(100);
    }

    /** The hung node may record a request after the client has given up on it. */
    private void assertHungEndpointReceivedOnly(String line) {
        assertThat(waitsForHungEndpoint).isOne();
        await().atMost(Duration.ofMinutes(2)).until(() -> !first.requests.isEmpty());
        assertThat(requestLines(first)).containsExactly(line);
    }

    private static List<String> requestLines(FakeNode node) {
        return node.requests.stream().map(FakeNode.Request::line).toList();
    }

    @Test
    void readsFromTheNextEndpointAndWaitsForAHungOneOnlyOnce() {
        hangFirst();
        assertThat(http.send(endpoints(), GET).body()).asString().isEqualTo("value");
        assertThat(http.send(endpoints(), GET).body()).asString().isEqualTo("value");
        assertHungEndpointReceivedOnly("GET /v1/kv/b/k");
    }

    @Test
    void doesNotSendAWriteToAHungEndpoint() {
        hangFirst();
        assertThat(http.send(endpoints(), PUT).status()).isEqualTo(204);
        assertHungEndpointReceivedOnly("HEAD /v1/ring");
        assertThat(requestLines(second)).containsOnlyOnce("PUT /v1/kv/b/k");
    }

    @Test
    void doesNotRepeatAWriteThatGotNoResponse() {
        http.send(endpoints(), GET);
        hangFirst();
        assertThatThrownBy(() -> http.send(endpoints(), PUT))
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCodes.TIMEOUT));
        assertThat(requestLines(second)).doesNotContain("PUT /v1/kv/b/k");
    }

    @ParameterizedTest
    @ValueSource(strings = {"draining", "starting"})
    void skipsANodeThatRejectsRequestsWithoutExecutingThem(String problem) {
        String body = "{\"type\":\"x/" + problem + "\"}";
        first.on("GET /v1/kv/b/k", 503, Map.of(), body).on("PUT /v1/kv/b/k", 503, Map.of(), body);
        assertThat(http.send(endpoints(), GET).status()).isEqualTo(200);
        assertThat(http.send(endpoints(), PUT).status()).isEqualTo(204);
        assertThat(http.send(endpoints().get(0), GET).problemType()).isEqualTo(problem);
    }

    @Test
    void doesNotRepeatAWriteThatFailedItsQuorum() {
        first.on("GET /v1/kv/b/k", 404, Map.of(), "");
        first.on("PUT /v1/kv/b/k", 503, Map.of(), "{\"type\":\"x/quorum-failed\"}");
        http.send(endpoints(), GET);
        assertThat(http.send(endpoints(), PUT).problemType()).isEqualTo("quorum-failed");
        assertThat(requestLines(second)).isEmpty();
    }

    @Test
    void drainWithoutANameDoesNotDrainAnotherNode() {
        Result drain = InProcessCli.run(List.of("node", "drain", "-e", ClosedPort.ADDRESS + "," + second.address()));
        assertThat(drain.code()).isEqualTo(ExitCodes.UNAVAILABLE);
        assertThat(drain.err()).contains("give its name");
        assertThat(second.requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PUT", "DELETE"})
    void showsTheReasonWhyAWriteIsUnauthorized(String method) {
        String problem = "{\"type\":\"x/unauthorized\",\"detail\":\"the token has expired\"}";
        first.on(method + " /v1/kv/b/k", 401, Map.of(), problem).on("GET /v1/kv/b/k", 401, Map.of(), problem);
        CliResponse response = http.send(endpoints().get(0), new CliRequest(method, "/v1/kv/b/k", Map.of(), null));
        assertThat(response.failure()).hasMessageContaining("the token has expired");
        assertThat(requestLines(first)).containsOnlyOnce(method + " /v1/kv/b/k");
    }
}
