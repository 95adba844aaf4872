package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeadMemoryTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: h\r\n\r\n";
    private static final String LARGE_HEAD = "GET / HTTP/1.1\r\nCookie: " + "a".repeat(60_000) + "\r\n";
    private static final long HEAP = 128 << 20;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final SimTimers timers = new SimTimers(loop, new SimExecutor(loop, "loop"), clock);
    private final MemoryBudget memory =
            new MemoryBudget(new MemoryBudget.Size(HEAP, HEAP, 1), clock, AdmissionMetrics.NONE);
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    private EmbeddedChannel send(String text) {
        EmbeddedChannel channel = new EmbeddedChannel();
        channel.pipeline()
                .addLast("httpDecoder", new HttpRequestDecoder(1 << 16, 1 << 16, 1 << 16))
                .addLast("routes", new ChannelInboundHandlerAdapter());
        HeadMemory.install(channel.pipeline(), "routes", memory, timers);
        channel.writeInbound(Unpooled.wrappedBuffer(text.getBytes(US_ASCII)));
        channels.add(channel);
        return channel;
    }

    private static EmbeddedChannel respond(EmbeddedChannel channel) {
        channel.writeOutbound(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK));
        return channel;
    }

    @AfterEach
    void closedConnectionsHoldNothing() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        assertThat(memory.totalBytes()).isZero();
    }

    @Test
    void unfinishedHeadsTakeAtMostHalfOfThePool() {
        long open = Stream.generate(() -> send(LARGE_HEAD))
                .limit(200)
                .filter(EmbeddedChannel::isOpen)
                .count();

        assertThat(open).isEqualTo(memory.limitBytes(MemoryPool.SMALL) / 2 / LARGE_HEAD.length());
    }

    @Test
    void aLargeHeadIsNotEvenDecodedWhileThePoolIsOverfull() {
        try (MemoryHold others = memory.hold(MemoryPool.SMALL)) {
            others.add(HEAP);
            assertThat(send(LARGE_HEAD + "\r\n").inboundMessages()).isEmpty();
            assertThat(send(GET).inboundMessages()).isNotEmpty();
        }
    }

    @Test
    void aRequestWithALargeHeadYieldsOnlyIfItsBodyStalls() {
        String head = LARGE_HEAD + "Content-Length: 100\r\n\r\n";
        EmbeddedChannel slow = send(head);
        EmbeddedChannel stalled = send(head);
        try (MemoryHold others = memory.hold(MemoryPool.SMALL)) {
            others.add(memory.limitBytes(MemoryPool.SMALL) * 4 / 5);
            for (int second = 0; second < 10; second++) {
                slow.writeInbound(Unpooled.wrappedBuffer(new byte[5]));
                assertThat(memory.hold(MemoryPool.UPLOADS).tryAdd(10_000)).isFalse();
                loop.runFor(Duration.ofSeconds(1));
            }
        }

        assertThat(slow.isOpen()).isTrue();
        assertThat(stalled.isOpen()).isFalse();
    }

    @Test
    void onlySomeIdleConnectionsKeepTheBufferOfALargeHead() {
        long open = Stream.generate(() -> respond(send(LARGE_HEAD + "\r\n")))
                .limit(200)
                .filter(EmbeddedChannel::isOpen)
                .count();

        assertThat(open).isBetween(40L, 50L);
        assertThat(respond(send(GET)).isOpen()).isTrue();
    }
}
