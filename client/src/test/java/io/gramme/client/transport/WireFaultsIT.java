package io.gramme.client.transport;

import static io.gramme.client.transport.Wires.NEVER;
import static io.gramme.client.transport.Wires.WAIT_LIMIT;
import static io.gramme.client.transport.Wires.failure;
import static io.gramme.client.transport.Wires.send;
import static io.gramme.client.transport.Wires.text;
import static io.gramme.client.transport.Wires.timeOut;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode.Offers;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What goes wrong in the application's process, and costs no other request more than a repetition. */
@Timeout(120)
class WireFaultsIT {
    private final SocketWire wire = Wires.wire(NEVER, NEVER);
    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode(
                Offers.STREAMS,
                request -> request.target().equals("/silent")
                        ? null
                        : TestNode.answer(request, 200, request.method() + request.target()));
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
        node.close();
    }

    private String get(String target) {
        return text(send(wire, node.address(), target, WAIT_LIMIT).join());
    }

    /** As when there is no memory for a large answer. */
    @Test
    void whoCannotReadAnAnswerEndsTheStreamForAll() throws Exception {
        wire.hear(new NodeNews() {
            @Override
            public void onRingChanged(URI from, String epoch) {
                throw new OutOfMemoryError("as the test wants it");
            }

            @Override
            public void onDraining(URI from) {}

            @Override
            public void onServing(URI from) {}
        });
        get("/");
        CompletableFuture<RawAnswer> underWay = send(wire, node.address(), "/silent", WAIT_LIMIT);
        node.streams.get(0).send(new Frame.RingChanged("7"));
        assertThat(failure(underWay).timeout()).isFalse();
        assertThat(get("/next")).isEqualTo("GET/next");
    }

    /** A request of which there is no room for a copy, say. */
    @Test
    void whatCannotBeWrittenFailsAlone() throws Exception {
        get("/");
        Map<String, String> broken = new AbstractMap<>() {
            @Override
            public Set<Map.Entry<String, String>> entrySet() {
                throw new StackOverflowError("as the test wants it");
            }

            @Override
            public boolean containsKey(Object name) {
                return false;
            }
        };
        for (int i = 0; i < 2; i++) {
            RawRequest request = new RawRequest("GET", "/", broken, new byte[0]);
            assertThat(failure(wire.send(node.address(), request, WAIT_LIMIT)))
                    .hasMessageContaining("as the test wants it");
            assertThat(get("/next")).isEqualTo("GET/next");
        }
    }

    /** It had to wait for its turn before anybody saw that. */
    @Test
    void whatNoFrameCanCarryHurtsNobodyElse() throws Exception {
        node.limits = new Frame.Limits(1, 1 << 20);
        get("/");
        CompletableFuture<RawAnswer> first = send(wire, node.address(), "/silent", NEVER);
        RawRequest odd = RawRequest.of("GET", "/odd", Map.of("Gramme-Meta-Name", "\u0416"));
        CompletableFuture<RawAnswer> second = wire.send(node.address(), odd, WAIT_LIMIT);
        CompletableFuture<RawAnswer> third = send(wire, node.address(), "/next", WAIT_LIMIT);
        timeOut(wire, first, Duration.ZERO);
        assertThat(failure(first).timeout()).isTrue();
        assertThat(failure(second)).hasMessageContaining("Gramme-Meta-Name");
        assertThat(text(third.join())).isEqualTo("GET/next");
    }

    /** Applications have a proxy for the world outside: nodes were never reached through it. */
    @Test
    void aProxyOfTheWholeProcessIsNotAsked() throws Exception {
        List<URI> asked = new CopyOnWriteArrayList<>();
        ProxySelector usual = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                asked.add(uri);
                return usual.select(uri);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
                usual.connectFailed(uri, proxy, failure);
            }
        });
        try {
            get("/");
        } finally {
            ProxySelector.setDefault(usual);
        }
        assertThat(asked).noneMatch(uri -> uri.getPort() == node.port());
    }
}
