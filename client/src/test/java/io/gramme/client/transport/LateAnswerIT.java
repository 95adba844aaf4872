package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class LateAnswerIT {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** Of a connection that leads nowhere; a caller may ask on as soon as it is told. */
    @Test
    void whoIsToldOfOneAsksOverAnotherConnectionAtOnce() throws Exception {
        try (TestNode node = new TestNode(
                        TestNode.Offers.STREAMS, request -> TestNode.answer(request, 200, request.target()));
                SocketWire wire = new SocketWire(8)) {
            SocketWireIT.get(wire, node.address(), "/", PATIENCE).join();
            node.streams.get(0).isDead = true;
            RawAnswer next = SocketWireIT.get(wire, node.address(), "/late", Duration.ofMillis(1_200))
                    .handle((answer, late) -> SocketWireIT.get(wire, node.address(), "/next", PATIENCE))
                    .join()
                    .join();
            assertThat(next.status()).isEqualTo(200);
        }
    }
}
