package io.gramme.node.api.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.exchange.ConnectionInput;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ConnectionInputTest {
    private static final long HEAP = 192 << 20;
    private static final int READ_BYTES = 64 << 10;

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final MemoryBudget memory =
            new MemoryBudget(new MemoryBudget.Size(HEAP, HEAP, 1), clock, AdmissionMetrics.NONE);
    private final MemoryHold others = memory.hold(MemoryPool.SMALL);
    private final List<Throwable> fatalErrors = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();

    /** The decoder behind its input, and in place of the routes a record of each complete request. */
    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        final ConnectionInput input = new ConnectionInput(memory, clock, fatalErrors::add);
        final EmbeddedChannel channel = new EmbeddedChannel();
        final List<String> requests = new ArrayList<>();
        final List<Long> waitedMillis = new ArrayList<>();
        private final StringBuilder current = new StringBuilder();

        Connection() {
            channel.pipeline().addLast(input, new RequestDecoder(input), this);
            connections.add(this);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            input.setInRequest(!(message instanceof LastHttpContent));
            if (message instanceof HttpRequest request) {
                input.setResponding(true);
                current.replace(0, current.length(), request.uri() + " ");
            } else {
                current.append(((HttpContent) message).content().toString(US_ASCII));
            }
            if (message instanceof LastHttpContent) {
                requests.add(current.toString());
                waitedMillis.add(input.waitedMillis());
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }

        /** One read, which empties the socket unless it fills its buffer. */
        @SuppressWarnings("deprecation")
        Connection receive(String text, boolean emptiesSocket) {
            ByteBuf buffer = Unpooled.directBuffer(emptiesSocket ? READ_BYTES : text.length());
            var reads = channel.unsafe().recvBufAllocHandle();
            reads.attemptedBytesRead(buffer.capacity());
            reads.lastBytesRead(text.length());
            channel.writeInbound(buffer.writeBytes(text.getBytes(US_ASCII)));
            return this;
        }

        Connection receive(String text) {
            return receive(text, true);
        }

        void setPaused(boolean paused) {
            input.setPaused(paused, () -> {});
        }

        void respond() {
            input.setResponding(false);
            channel.runPendingTasks();
        }

        boolean isReading() {
            return channel.config().isAutoRead();
        }
    }

    private static String put(String key, String value) {
        return "PUT /" + key + " HTTP/1.1\r\nContent-Length: " + value.length() + "\r\n\r\n" + value;
    }

    private void pass(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    private void makeMemoryScarce() {
        others.set(memory.limitBytes(MemoryPool.SMALL) / 3 * 2);
    }

    @AfterEach
    void closedConnectionsHoldNothing() {
        connections.forEach(connection -> connection.channel.finishAndReleaseAll());
        others.release();
        assertThat(memory.totalBytes()).isZero();
    }

    @Test
    void deliversEachRequestWholeAndInTurnHoweverItsBytesAreSplitAndPaused() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<String> expected = new ArrayList<>();
            StringBuilder bytes = new StringBuilder();
            for (int i = 0; i < 8; i++) {
                String value = Integer.toString(i).repeat(1 + random.nextInt(1 << random.nextInt(15)));
                expected.add("/k" + i + " " + value);
                bytes.append(
                        random.nextBoolean()
                                ? put("k" + i, value)
                                : "PUT /k%d HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n0\r\n\r\n"
                                        .formatted(i, value.length(), value));
            }
            Connection connection = new Connection();
            for (int sent = 0, answered = 0; answered < expected.size(); ) {
                int end = Math.min(bytes.length(), sent + 1 + random.nextInt(1 << random.nextInt(15)));
                if (sent < end) {
                    connection.receive(bytes.substring(sent, end));
                }
                sent = end;
                connection.setPaused(random.nextInt(4) == 0);
                connection.channel.runPendingTasks();
                assertThat(connection.requests).hasSizeBetween(answered, answered + 1);
                if (connection.requests.size() > answered && random.nextBoolean()) {
                    answered++;
                    connection.respond();
                }
            }
            assertThat(connection.requests).as("seed " + seed).isEqualTo(expected);
            assertThat(memory.totalBytes()).isZero();
        }
    }

    @Test
    void aBusyPipelineCountsOnlyEachRequestsOwnWait() {
        Connection connection = new Connection().receive(put("k", "v").repeat(40));
        for (int i = 0; i < 1_500; i++) {
            pass(10);
            connection.respond();
            connection.receive(put("k", "v"));
        }

        assertThat(connection.waitedMillis).hasSize(1_501).allMatch(millis -> millis <= 400);
        assertThat(connection.waitedMillis.get(1_500)).isEqualTo(390);
    }

    @Test
    void aRequestBehindAPausedBodyCountsTheStopEvenIfItsSenderWasHeldBack() {
        makeMemoryScarce();
        Connection connection = new Connection().receive("PUT /large HTTP/1.1\r\nContent-Length: 3\r\n\r\n");
        connection.setPaused(true);
        connection.receive("a", false);
        assertThat(connection.isReading()).isFalse();
        pass(6_000);
        connection.setPaused(false);
        connection.channel.runPendingTasks();

        connection.receive("b").receive("c" + put("old", "v")).respond();
        connection.respond();
        connection.channel.runPendingTasks();
        // A slow link leaves the socket empty between two requests that were both held back.
        connection.receive(put("older", "v")).respond();
        pass(1_000);
        connection.receive(put("new", "v"));

        assertThat(connection.waitedMillis).containsExactly(6_000L, 6_000L, 6_000L, 0L);
    }

    @Test
    void aClientThatAwaitsEachResponseHasCaughtUpAfterAPausedBody() {
        makeMemoryScarce();
        Connection connection = new Connection().receive("PUT /large HTTP/1.1\r\nContent-Length: 2\r\n\r\n");
        connection.setPaused(true);
        connection.receive("a", false);
        pass(6_000);
        connection.setPaused(false);
        connection.channel.runPendingTasks();

        connection.receive("b").respond();
        connection.receive(put("next", "v"));

        assertThat(connection.waitedMillis).containsExactly(6_000L, 0L);
    }

    @Test
    void aFewPipelinesAreReadBesideOneBucketsSlowUploads() {
        others.set(memory.limitBytes(MemoryPool.SMALL) / 5 * 3);

        assertThat(new Connection()
                        .receive(put("k", "v".repeat(10_000)).repeat(6))
                        .isReading())
                .isTrue();
    }

    @Test
    void theShortStopsOfASteadyPipelineDoNotAddUp() {
        makeMemoryScarce();
        Connection connection = new Connection().receive(put("k", "v").repeat(2));
        for (int i = 0; i < 500; i++) {
            pass(10);
            connection.respond();
            connection.receive(put("k", "v"));
        }

        assertThat(connection.waitedMillis).hasSize(501).allMatch(millis -> millis <= 20);
    }

    /** Reading resumes, stops and resumes again before the task that follows the first resumption has run. */
    @Test
    void aSocketDoesNotCountAsEmptyBeforeItHasBeenPolled() {
        makeMemoryScarce();
        Connection connection = new Connection().receive(put("a", "1") + put("b", "2"), false);
        EventLoop tasks = connection.channel.eventLoop();
        Consumer<String> read =
                text -> connection.channel.pipeline().fireChannelRead(Unpooled.copiedBuffer(text, US_ASCII));
        pass(6_000);

        connection.input.setResponding(false);
        tasks.execute(() -> {
            read.accept(put("c", "3"));
            var unused = tasks.schedule(() -> read.accept(put("old", "4")), 0, TimeUnit.NANOSECONDS);
            connection.input.setResponding(false);
        });
        connection.channel.runPendingTasks();
        connection.respond();

        assertThat(connection.waitedMillis).containsExactly(0L, 6_000L, 6_000L, 6_000L);
    }

    @Test
    void bytesThatAHalfCloseTakesFromAStoppedSocketCountTheStop() {
        makeMemoryScarce();
        Connection connection = new Connection().receive(put("a", "1") + put("b", "2"), false);
        pass(4_000);
        connection.receive(put("late", "3"));
        connection.channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        connection.respond();
        connection.respond();

        assertThat(connection.waitedMillis).containsExactly(0L, 4_000L, 4_000L);
    }

    @Test
    void aLongPipelineDoesNotStopAShortOneFromBeingRead() {
        Connection neighbour = new Connection();
        while (neighbour.isReading()) {
            neighbour.receive(put("k", "v".repeat(60_000)));
        }

        assertThat(new Connection().receive(put("k", "v").repeat(40)).isReading())
                .isTrue();
    }

    @Test
    void anUploadThatCannotBeHeldIsRefusedInsteadOfDisconnected() {
        Connection connection = new Connection().receive("PUT /k HTTP/1.1\r\nContent-Length: 60000\r\n\r\n");
        connection.input.setPaused(true, () -> connection.setPaused(false));
        others.set(memory.limitBytes(MemoryPool.SMALL));

        connection.receive("v".repeat(60_000)).channel.runPendingTasks();

        assertThat(connection.channel.isOpen()).isTrue();
        assertThat(connection.requests).hasSize(1);
    }

    @Test
    void aSenderThatNeverCatchesUpOutrunsAStop() {
        makeMemoryScarce();
        String request = put("k", "v".repeat(60_000));
        String shifted = request.substring(100) + request.substring(0, 100);
        Connection connection = new Connection().receive(request + request.substring(0, 100), false);
        pass(6_000);

        for (int i = 0; i < 500; i++) {
            connection.respond();
            connection.receive(shifted, false);
        }

        assertThat(connection.waitedMillis.get(60)).isEqualTo(6_000);
        assertThat(connection.waitedMillis.get(500)).isZero();
    }

    @Test
    void pipelinedBodiesAreCountedAndTheExcessConnectionsClosed() {
        String bytes = put("first", "v") + put("second", "v".repeat(60_000));
        List<Connection> clients = Stream.generate(() -> new Connection().receive(bytes))
                .limit(400)
                .toList();

        long open = clients.stream().filter(client -> client.channel.isOpen()).count();
        assertThat(open).isBetween(100L, 200L);
        assertThat(memory.usedBytes(MemoryPool.SMALL)).isBetween(open * 60_000, open * 61_000);
        assertThat(clients.get(0).isReading()).isTrue();
        assertThat(clients.get(145).isReading()).isFalse();
        try (MemoryHold request = memory.hold(MemoryPool.UPLOADS)) {
            assertThat(request.tryAdd(60_000)).isTrue();
        }
    }

    @Test
    void theBufferOfAnIncompleteLineCounts() {
        Connection connection = new Connection().receive("GET / HT");
        assertThat(memory.totalBytes()).isEqualTo(READ_BYTES);

        connection.receive("TP/1.1\r\n\r\n");
        assertThat(memory.totalBytes()).isZero();
    }

    @Test
    void aHalfClosedConnectionEndsAfterItsLastResponse() {
        Connection connection = new Connection().receive(put("a", "1") + put("b", "2"));
        Connection truncated = new Connection().receive("PUT /k HTTP/1.1\r\nContent-Length: 3\r\n\r\na");
        for (Connection each : List.of(connection, truncated)) {
            each.channel.pipeline().fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
            each.channel.runPendingTasks();
        }
        assertThat(truncated.channel.isOpen()).isFalse();

        connection.respond();
        assertThat(connection.channel.isOpen()).isTrue();
        connection.respond();

        assertThat(connection.requests).containsExactly("/a 1", "/b 2");
        assertThat(connection.channel.isOpen()).isFalse();
    }

    @Test
    void onlyExhaustedMemoryIsFatal() {
        OutOfMemoryError exhausted = new OutOfMemoryError("Cannot reserve direct buffer memory");
        new Connection().channel.pipeline().fireExceptionCaught(new DecoderException("a bad record"));
        new Connection().channel.pipeline().fireExceptionCaught(new DecoderException(exhausted));

        assertThat(fatalErrors).containsExactly(exhausted);
    }
}
