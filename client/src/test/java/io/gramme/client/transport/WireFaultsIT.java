package io.gramme.client.transport;

import static io.gramme.client.transport.WireFixture.NEVER;
import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.awaitFailure;
import static io.gramme.client.transport.WireFixture.bodyText;
import static io.gramme.client.transport.WireFixture.send;
import static io.gramme.client.transport.WireFixture.timeOut;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode.UpgradeMode;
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

/** Faults in the application's process, which cost other requests at most a retry. */
@Timeout(120)
class WireFaultsIT {
    private final SocketWire wire = WireFixture.wire(NEVER, NEVER);
    private TestNode node;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode(
                UpgradeMode.STREAMS,
                request -> request.target().equals("/silent")
                        ? null
                        : TestNode.response(request, 200, request.method() + request.target()));
    }

    @AfterEach
    void close() throws IOException {
        wire.close();
        node.close();
    }

    private String get(String target) {
        return bodyText(send(wire, node.address(), target, WAIT_LIMIT).join());
    }

    /** For example, when there is no memory for a large response. */
    @Test
    void anErrorInTheReaderFailsAllRequestsOnTheStream() throws Exception {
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
        CompletableFuture<RawAnswer> inFlight = send(wire, node.address(), "/silent", WAIT_LIMIT);
        node.streams.get(0).send(new Frame.RingChanged("7"));
        assertThat(awaitFailure(inFlight).timeout()).isFalse();
        assertThat(get("/next")).isEqualTo("GET/next");
    }

    /** For example, when there is no memory to copy the request. */
    @Test
    void aRequestThatCannotBeWrittenFailsAlone() throws Exception {
        get("/");
        Map<String, String> throwingHeaders = new AbstractMap<>() {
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
            RawRequest request = new RawRequest("GET", "/", throwingHeaders, new byte[0]);
            assertThat(awaitFailure(wire.send(node.address(), request, WAIT_LIMIT)))
                    .hasMessageContaining("as the test wants it");
            assertThat(get("/next")).isEqualTo("GET/next");
        }
    }

    /** The request is queued first, so the error appears only when it is dequeued. */
    @Test
    void aQueuedRequestThatCannotBeEncodedFailsAlone() throws Exception {
        node.limits = new Frame.Limits(1, 1 << 20);
        get("/");
        CompletableFuture<RawAnswer> first = send(wire, node.address(), "/silent", NEVER);
        RawRequest unencodable = RawRequest.of("GET", "/odd", Map.of("Gramme-Meta-Name", "\u0416"));
        CompletableFuture<RawAnswer> second = wire.send(node.address(), unencodable, WAIT_LIMIT);
        CompletableFuture<RawAnswer> third = send(wire, node.address(), "/next", WAIT_LIMIT);
        timeOut(wire, first, Duration.ZERO);
        assertThat(awaitFailure(first).timeout()).isTrue();
        assertThat(awaitFailure(second)).hasMessageContaining("Gramme-Meta-Name");
        assertThat(bodyText(third.join())).isEqualTo("GET/next");
    }

    /** Applications configure a proxy for external traffic. The client has never used it to reach nodes. */
    @Test
    void ignoresTheDefaultProxySelector() throws Exception {
        List<URI> selected = new CopyOnWriteArrayList<>();
        ProxySelector original = ProxySelector.getDefault();
        ProxySelector.setDefault(new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
                selected.add(uri);
                return original.select(uri);
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
                original.connectFailed(uri, proxy, failure);
            }
        });
        try {
            get("/");
        } finally {
            ProxySelector.setDefault(original);
        }
        assertThat(selected).noneMatch(uri -> uri.getPort() == node.port());
    }
}
