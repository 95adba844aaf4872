package io.gramme.node.cluster.transport.vertx;

import static io.gramme.node.cluster.transport.vertx.TestNode.await;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.ForwardMessage.Forward;
import io.gramme.node.cluster.transport.ForwardMessage.ForwardReply;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.PeerDirectory;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.wire.FirstRelease;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** What a man in the middle between two nodes can see and do, on loopback sockets. */
class PeerEncryptionIT {
    private static final String SECRET = "the secret of this cluster";
    private static final String VALUE = "a confidential value";

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final List<TestNode> nodes = new ArrayList<>();
    private Vertx vertx;

    @BeforeEach
    void start() {
        vertx = Vertx.vertx();
        log.start();
        ((Logger) LoggerFactory.getLogger("io.gramme.transport")).addAppender(log);
    }

    @AfterEach
    void stop() throws Exception {
        ((Logger) LoggerFactory.getLogger("io.gramme.transport")).detachAppender(log);
        for (TestNode node : nodes) {
            node.close();
            assertThat(node.failures).isEmpty();
        }
        vertx.close().toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    private TestNode node(long id, ClusterSecret secret, boolean firstRelease) throws Exception {
        TestNode.Spec spec = new TestNode.Spec(id);
        spec.secret = secret;
        TestNode node =
                new TestNode(vertx, spec).on(Forward.class, (forward, shard) -> new ForwardReply(forward.body()));
        if (firstRelease) {
            FirstRelease.emulate(node.transport);
        }
        nodes.add(node);
        return node.start();
    }

    private TestNode node(long id) throws Exception {
        return node(id, ClusterSecret.of(SECRET, null), false);
    }

    private static void publishAddress(TestNode node, TestNode peer, PeerAddress address) {
        node.transport.publish(PeerDirectory.of(Map.of(peer.spec.id, address)));
    }

    private static PeerOutcome send(TestNode from, TestNode to) throws Exception {
        Forward message = new Forward(0, VALUE.getBytes(StandardCharsets.UTF_8));
        CompletableFuture<PeerOutcome> outcome = from.request(to, message, 30_000);
        return outcome.get(60, TimeUnit.SECONDS);
    }

    private void awaitLogged(String text) {
        await().untilAsserted(() -> {
            // The appender adds events while it holds its own monitor.
            synchronized (log) {
                assertThat(log.list)
                        .extracting(ILoggingEvent::getFormattedMessage)
                        .anyMatch(line -> line.contains(text));
            }
        });
    }

    @Test
    void theWireRevealsNoPlaintext() throws Exception {
        TestNode one = node(1);
        TestNode two = node(2);
        try (ManInTheMiddle eavesdropper = ManInTheMiddle.eavesdropper(vertx, two.address())) {
            publishAddress(one, two, eavesdropper.address());
            assertThat(send(one, two)).isInstanceOf(ForwardReply.class);
            assertThat(eavesdropper.traffic())
                    .hasSizeGreaterThan(VALUE.length())
                    .doesNotContain(VALUE, SECRET, "GRM1");
        }
        TestNode three = node(3, ClusterSecret.none(), false);
        TestNode four = node(4, ClusterSecret.none(), false);
        try (ManInTheMiddle plaintextEavesdropper = ManInTheMiddle.eavesdropper(vertx, four.address())) {
            publishAddress(three, four, plaintextEavesdropper.address());
            assertThat(send(three, four)).isInstanceOf(ForwardReply.class);
            assertThat(plaintextEavesdropper.traffic()).as("without a secret").contains(VALUE, "GRM1");
        }
    }

    @Test
    void aWrongSecretIsRefusedAndLoggedOnBothSides() throws Exception {
        TestNode one = node(1);
        TestNode two = node(2, ClusterSecret.of("another secret", null), false);
        one.publishPeers(two);
        assertThat(send(one, two)).isEqualTo(Failure.Unreachable.UNREACHABLE);
        awaitLogged("refused: wrong_secret, the two nodes have no cluster.secret in common");
        awaitLogged("the peer refused the connection: wrong_secret");
    }

    @Test
    void refusesATlsManInTheMiddleAndStillReachesOtherPeers() throws Exception {
        TestNode one = node(1);
        TestNode two = node(2);
        TestNode three = node(3);
        try (ManInTheMiddle attacker = ManInTheMiddle.tlsTerminator(vertx, two.address())) {
            one.transport.publish(
                    PeerDirectory.of(Map.of(two.spec.id, attacker.address(), three.spec.id, three.address())));
            await().until(() -> send(one, three) instanceof ForwardReply);
            assertThat(send(one, two)).isEqualTo(Failure.Unreachable.UNREACHABLE);
            assertThat(one.counts.refusals).contains("wrong_proof");
            awaitLogged("refused: wrong_proof, the proof of the secret is not valid for this connection");
            assertThat(attacker.traffic()).contains("GRM1").doesNotContain(VALUE);
            assertThat(send(one, three)).isInstanceOf(ForwardReply.class);
            assertThat(one.counts.openedConnections.get())
                    .as("the connection with the third is still the first")
                    .isEqualTo(1);
        }
    }

    @Test
    void interoperatesWithTheFirstReleaseUntilAllMembersCanEncrypt() throws Exception {
        TestNode one = node(1);
        TestNode oldNode = node(2, ClusterSecret.of(SECRET, null), true);
        one.publishPeers(oldNode);
        oldNode.publishPeers(one);
        assertThat(send(one, oldNode)).isInstanceOf(ForwardReply.class);
        assertThat(send(oldNode, one)).isInstanceOf(ForwardReply.class);
        awaitLogged("not encrypted: the peer's release does not support TLS");

        one.transport.requireEncryption("9.9");
        await().until(() -> one.counts.open.get() == 0);
        await().untilAsserted(() -> assertThat(send(oldNode, one)).isEqualTo(Failure.Unreachable.UNREACHABLE));
        await().untilAsserted(() -> assertThat(send(one, oldNode)).isEqualTo(Failure.Unreachable.UNREACHABLE));
        awaitLogged("requires TLS between nodes; upgrade the older node to release 9.9 or later");
        // The requests above may have failed during the reconnect delay, before any refusal.
        await().untilAsserted(() -> assertThat(one.counts.refusals).contains("wrong_version"));
    }
}
