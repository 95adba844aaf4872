package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.api.health.HealthInputs;
import io.gramme.node.api.health.ReplicationLag;
import io.gramme.node.api.http.admin.AdminForwarder;
import io.gramme.node.api.http.admin.AdminServices;
import io.gramme.node.api.http.admin.ForwardedCall;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodeInspector;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.Staleness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.Worker;
import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Refusal;
import io.gramme.node.cluster.transport.Refusal.NotServed;
import io.gramme.node.cluster.transport.Transport;
import io.gramme.node.replication.coordinator.CoordinatorSettings;
import io.vertx.core.MultiMap;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** The response to a forwarded admin request that the target node does not serve. */
class UnresponsivePeerTest {
    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    /** Returns a transport that ends every request with this outcome. */
    private static Transport transportWith(PeerOutcome outcome) {
        return (Transport) Proxy.newProxyInstance(
                UnresponsivePeerTest.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("request")) {
                        ((Transport.OnOutcome) arguments[3]).onOutcome(outcome);
                    }
                    return null;
                });
    }

    private JsonNode responseTo(String method, PeerOutcome outcome) {
        Node node = cluster.node(0);
        HttpSettings settings = new HttpSettings("shop", 1_000, 1_000, "9.9", List.of());
        RequestGate gate = new RequestGate(new NodeInspector(node).entry(0), settings);
        AdminServices services = new AdminServices(
                node.views(0),
                "n1",
                List::of,
                () -> () -> "",
                new Worker(node.control(), node.control()),
                List::of,
                List::of,
                () -> new HealthInputs(CoordinatorSettings.DEFAULT, List.of(), ReplicationLag.NONE),
                () -> Staleness.UNKNOWN,
                () -> ReplacementStatus.NONE,
                () -> BackupStatus.OFF,
                List::of,
                new AdminServices.Quorum(OptionalInt.empty(), OptionalInt.empty()),
                settings,
                cluster.clock(0),
                gate,
                new SeededRandomness(1));
        AtomicReference<ForwardedAdminReply> response = new AtomicReference<>();
        ForwardedCall call = new ForwardedCall(
                new ForwardedCall.ForwardedRequestHead(method, "/v1/admin/drain", MultiMap.caseInsensitiveMultiMap()),
                new ForwardedAdminRequest(new byte[0], new byte[0]),
                response::set);
        HttpExchange exchange = new HttpExchange(call, "id", HttpMetrics.NONE, services.clock());
        AdminForwarder forwarder = new AdminForwarder(services, transportWith(outcome));
        gate.admit(
                exchange,
                RequestGate.Kind.ADMINISTRATIVE,
                admitted -> assertThat(forwarder.tryForward(admitted, "n2")).isTrue());
        return Objects.requireNonNull(
                Json.parse(Objects.requireNonNull(response.get()).body()));
    }

    private static void assertProblem(JsonNode problem, int status, String type, String outcome) {
        assertThat(problem.path("status").asInt()).isEqualTo(status);
        assertThat(problem.path("type").asText()).endsWith("/" + type);
        assertThat(problem.path("outcome").asText()).isEqualTo(outcome);
        assertThat(problem.path("detail").asText()).contains("n2");
    }

    /** An older release cannot decode the message, and reports it as malformed. */
    @Test
    void reportsThatThePeerRunsAnOlderRelease() {
        JsonNode problem = responseTo("POST", new Failure.Refused(new NotServed(Refusal.Reason.MALFORMED)));
        assertProblem(problem, 501, "older-release", "none");
        assertThat(problem.path("detail").asText()).contains("older release than 9.9");
    }

    @Test
    void theOutcomeIsUnknownOnlyIfAChangeWasSent() {
        assertProblem(responseTo("POST", Failure.Unreachable.UNREACHABLE), 503, "node-unreachable", "none");
        assertProblem(responseTo("POST", Failure.TimedOut.TIMED_OUT), 504, "node-timeout", "unknown");
        assertProblem(responseTo("POST", Failure.ConnectionLost.LOST), 504, "node-timeout", "unknown");
        assertProblem(responseTo("GET", Failure.ConnectionLost.LOST), 504, "node-timeout", "none");
        assertProblem(responseTo("POST", Failure.Overloaded.OVERLOADED), 503, "overloaded", "none");
        assertProblem(
                responseTo("POST", new Failure.Refused(new NotServed(Refusal.Reason.UNSUPPORTED))),
                503,
                "starting",
                "none");
    }
}
