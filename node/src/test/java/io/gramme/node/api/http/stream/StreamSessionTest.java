package io.gramme.node.api.http.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.base.admission.MemoryHold;
import io.gramme.node.base.admission.Progress;
import io.gramme.node.base.metrics.MemoryPool;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Addresses;
import io.gramme.ring.ClusterId;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.ChangeResult;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.plan.JoiningNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StreamSessionTest {
    private static final ReadResult NOT_FOUND = new ReadResult.NotFound(null, StreamFixture.QUORUM);
    private static final int MINUTE_MILLIS = 60_000;

    private final StreamFixture fixture = new StreamFixture();

    private StreamFixture.Client connect() {
        StreamFixture.Client client = fixture.new Client();
        fixture.settle();
        return client;
    }

    private static ReadResult foundValue(int bytes) {
        Dot dot = new Dot(1, 1);
        Sibling sibling = new Sibling(dot, 1, Content.value(ValueBytes.of(new byte[bytes]), "", 0), null, List.of());
        return new ReadResult.Found(new LiveView(List.of(sibling), CausalContext.of(dot, 1)), StreamFixture.QUORUM);
    }

    private static Ring initialRing() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String address = "127.0.0.1:" + (7070 + i);
            initialMembers.add(
                    new JoiningNode(new NodeId(0, i), "n" + i, "z", 1, new Addresses(address, address, address)));
        }
        return changedRing(InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), initialMembers));
    }

    private static Ring changedRing(ChangeResult change) {
        return ((ChangeResult.Changed) change).next();
    }

    @Test
    void responsesOfOneLoopTaskShareOneWrite() {
        StreamFixture.Client client = connect();
        assertThat(client.received()).containsExactly(Streams.LIMITS);
        client.send(StreamFixture.get(1), StreamFixture.get(2), StreamFixture.get(3));
        fixture.executor.execute(() -> {
            fixture.readCallbacks.get(2).accept(NOT_FOUND);
            fixture.readCallbacks.get(0).accept(NOT_FOUND);
        });
        fixture.settle();
        assertThat(client.writes).hasSize(1);
        assertThat(client.responses()).containsExactly("3:404", "1:404");
    }

    @Test
    void rejectsARequestBeyondTheLimitAndKeepsTheStream() {
        StreamFixture.Client client = connect();
        for (int id = 1; id <= Streams.LIMITS.maxRequests() + 1; id++) {
            client.send(StreamFixture.get(id));
        }
        assertThat(client.responses()).containsExactly(Streams.LIMITS.maxRequests() + 1 + ":503");
        fixture.completeRead(5, NOT_FOUND);
        fixture.settle();
        assertThat(client.responses()).containsExactly("6:404");
        client.send(StreamFixture.get(7_000));
        assertThat(fixture.readCallbacks).hasSize(Streams.LIMITS.maxRequests() + 1);
    }

    @Test
    void aCancelledRequestFreesItsSlotAndGetsNoResponse() {
        StreamFixture.Client client = connect();
        for (int id = 1; id <= Streams.LIMITS.maxRequests(); id++) {
            client.send(StreamFixture.get(id));
        }
        client.send(new Frame.Cancel(4), new Frame.Cancel(99_999), StreamFixture.get(8_000));
        fixture.completeRead(3, NOT_FOUND);
        fixture.completeRead(Streams.LIMITS.maxRequests(), NOT_FOUND);
        fixture.settle();
        assertThat(client.responses()).containsExactly("8000:404");
    }

    @Test
    void afterAPauseDropsTheChangesThatTheClientHasGivenUp() {
        StreamFixture.Client client = connect();
        fixture.views.publish(initialRing().with(FeatureLevel.SUPPORTED));
        fixture.executor.pause();
        fixture.run(500);
        fixture.executor.resume();

        for (boolean givesUp : List.of(true, false)) {
            for (Frame.Request change : changes()) {
                client.send(givesUp ? new Frame[] {change, new Frame.Cancel(change.id())} : new Frame[] {change});
            }
            fixture.run(10);

            assertThat(fixture.writtenKeys).hasSize(givesUp ? 0 : 3);
            assertThat(fixture.listCount).isEqualTo(givesUp ? 0 : 1);
        }
    }

    private static List<Frame.Request> changes() {
        Fields json = new Fields();
        json.add("content-type", "application/json");
        String batch = "{\"operations\":[{\"op\":\"put\",\"bucket\":\"b\",\"key\":\"k\",\"text\":\"v\"}]}";
        return List.of(
                new Frame.Request(1, "PUT", "/v1/kv/b/k", new Fields(), new byte[1]),
                new Frame.Request(2, "PUT", "/v1/strong/b/k", new Fields(), new byte[1]),
                new Frame.Request(3, "POST", "/v1/batch", json, batch.getBytes(StandardCharsets.UTF_8)),
                new Frame.Request(4, "POST", "/v1/clear/b", new Fields(), new byte[0]));
    }

    @Test
    void dropsAChangeThatHasWaitedBehindUnreadResponses() {
        StreamFixture.Client slow = connect();
        slow.consumesOutput = false;
        slow.send(StreamFixture.get(9));
        fixture.completeRead(0, foundValue(StreamSession.FULL_BYTES));
        fixture.run(3_000);
        slow.consumeAll();

        slow.waitedMillis = 3_000;
        slow.send(changes().get(0));
        slow.send(changes().get(0));
        assertThat(slow.responses()).containsExactly("9:200", "1:504", "1:504");
        assertThat(fixture.writtenKeys).isEmpty();

        slow.waitedMillis = 0;
        slow.send(changes().get(0));
        assertThat(fixture.writtenKeys).hasSize(1);
    }

    @Test
    void pausesAStalledClientWithoutBlockingOthers() {
        StreamFixture.Client slow = connect();
        StreamFixture.Client other = connect();
        slow.consumesOutput = false;
        slow.send(StreamFixture.get(1));
        fixture.completeRead(0, foundValue(StreamSession.FULL_BYTES));
        fixture.settle();
        assertThat(slow.isReading).isFalse();
        other.send(StreamFixture.get(2));
        fixture.completeRead(1, NOT_FOUND);
        fixture.settle();
        assertThat(other.responses()).containsExactly("2:404");
        slow.consumeAll();
        assertThat(slow.isReading).isTrue();
    }

    @Test
    void disconnectsAClientThatReadsNothingForAMinute() {
        StreamFixture.Client slow = connect();
        slow.consumesOutput = false;
        slow.send(StreamFixture.get(1));
        fixture.completeRead(0, foundValue(StreamSession.FULL_BYTES));
        fixture.run(MINUTE_MILLIS / 2);
        // Progress restarts the timeout.
        slow.consumePart();
        fixture.run(MINUTE_MILLIS / 2 + 10_000);
        assertThat(slow.closed).isFalse();
        fixture.run(MINUTE_MILLIS / 2);
        assertThat(slow.closed).isTrue();
    }

    @Test
    void aFailedSendClosesOnlyItsOwnStream() {
        StreamFixture.Client broken = connect();
        StreamFixture.Client other = connect();
        other.received();
        broken.failsSends = true;
        broken.send(StreamFixture.get(1));
        other.send(StreamFixture.get(2), StreamFixture.get(3));
        fixture.executor.execute(() -> {
            fixture.readCallbacks.get(0).accept(NOT_FOUND);
            fixture.readCallbacks.get(1).accept(NOT_FOUND);
        });
        fixture.settle();
        assertThat(broken.closed).isTrue();
        assertThat(other.responses()).containsExactly("2:404");
        fixture.completeRead(2, NOT_FOUND);
        fixture.settle();
        assertThat(other.responses()).containsExactly("3:404");
    }

    @Test
    void endsAStreamOnlyAfterItsLastResponseHasBeenSent() {
        StreamFixture.Client client = connect();
        client.consumesOutput = false;
        client.send(new Frame.Draining());
        assertThat(client.ended).isFalse();

        client.consumeAll();

        assertThat(client.responses()).containsExactly("0:400");
        assertThat(client.ended).isTrue();
    }

    @Test
    void disconnectsAStalledClientThatKeepsSendingAfterTheEnd() {
        StreamFixture.Client client = connect();
        client.consumesOutput = false;
        client.send(new Frame.Draining());
        for (int i = 0; i < 30; i++) {
            fixture.run(MINUTE_MILLIS / 6);
            client.send(new Frame.Ping(i));
        }
        assertThat(client.closed).isTrue();
    }

    @Test
    void boundsTheUnsentBytesOfOneClient() {
        StreamFixture.Client slow = connect();
        slow.consumesOutput = false;
        int valueBytes = 8 << 20;
        for (int id = 1; id <= 12; id++) {
            slow.send(StreamFixture.get(id));
        }
        for (int i = 0; i < 12; i++) {
            fixture.completeRead(i, foundValue(valueBytes));
        }
        fixture.settle();
        assertThat(fixture.memory.usedBytes(MemoryPool.READS)).isBetween(limitBytes() / 2, limitBytes() + valueBytes);
        slow.consumeAll();
        assertThat(slow.responses()).contains("1:200", "12:503");
    }

    @Test
    void aBacklogOccupiesTheMemoryForReadsUntilItIsReadOrDropped() {
        List<StreamFixture.Client> slow = List.of(connect(), connect());
        for (int id = 0; id < slow.size(); id++) {
            slow.get(id).consumesOutput = false;
            slow.get(id).send(StreamFixture.get(id));
            fixture.completeRead(id, foundValue(2 << 20));
            fixture.settle();
        }
        assertThat(fixture.memory.totalBytes()).isGreaterThan(4 << 20);

        slow.get(0).consumeAll();
        slow.get(1).close();
        fixture.settle();

        assertThat(fixture.memory.totalBytes()).isZero();
    }

    @Test
    void boundsTotalUnsentBytesAndRejectsOnlyBackloggedClients() {
        int valueBytes = 8 << 20;
        int id = 0;
        List<StreamFixture.Client> slow = List.of(connect(), connect(), connect());
        for (StreamFixture.Client slowClient : slow) {
            slowClient.consumesOutput = false;
            for (int endId = id + 7; id < endId; id++) {
                slowClient.send(StreamFixture.get(id));
            }
            for (int read = id - 7; read < id; read++) {
                fixture.completeRead(read, foundValue(valueBytes));
                fixture.settle();
            }
        }
        assertThat(fixture.memory.usedBytes(MemoryPool.READS)).isBetween(limitBytes(), limitBytes() + 3L * valueBytes);
        StreamFixture.Client other = connect();
        other.send(StreamFixture.get(id));
        fixture.completeRead(id, foundValue(valueBytes));
        fixture.settle();
        assertThat(other.responses()).containsExactly(id + ":200");
        slow.forEach(StreamFixture.Client::consumeAll);
        assertThat(slow).allMatch(client -> client.responses().toString().contains(":503"));
        assertThat(fixture.memory.totalBytes()).isZero();
    }

    private long limitBytes() {
        return fixture.memory.limitBytes(MemoryPool.READS);
    }

    @Test
    void aClientThatDoesNotReadIsDisconnectedOnlyWhenOthersNeedItsMemory() {
        StreamFixture.Client hung = connect();
        hung.consumesOutput = false;
        hung.send(StreamFixture.get(0));
        fixture.completeRead(0, foundValue((int) limitBytes() - 1_000));
        fixture.run(6_000);
        assertThat(hung.closed).isFalse();

        fixture.memory.hold(MemoryPool.READS).add(1 << 20);
        assertThat(fixture.memory.holdResults("other").hasRoom()).isFalse();
        fixture.run(100);
        assertThat(fixture.memory.holdResults("other").hasRoom()).isTrue();
        assertThat(hung.closed).isTrue();
    }

    private static byte[] put(int id, int valueBytes) {
        FrameWriter writer = new FrameWriter();
        writer.write(new Frame.Request(id, "PUT", "/v1/kv/b/k" + id, new Fields(), new byte[valueBytes]));
        return writer.drain();
    }

    private void receive(StreamFixture.Client client, byte[] bytes, int from, int to) {
        byte[] chunk = Arrays.copyOfRange(bytes, from, to);
        fixture.executor.execute(() -> client.session.onBytes(chunk, chunk.length));
        fixture.settle();
    }

    @Test
    void aLargeFrameWaitsInTheSocketUntilItsMemoryIsFree() {
        StreamFixture.Client client = connect();
        MemoryHold others = fixture.memory.hold(MemoryPool.UPLOADS);
        others.add(fixture.memory.limitBytes(MemoryPool.UPLOADS));
        byte[] frame = put(1, 1 << 20);

        receive(client, frame, 0, 100);
        fixture.run(500);
        assertThat(client.isReading).isFalse();
        others.release();
        fixture.settle();
        assertThat(client.isReading).isTrue();
        receive(client, frame, 100, frame.length);

        assertThat(fixture.writtenKeys).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFrameWithoutMemoryIsSkippedAndTheStreamContinues(boolean isAdmittedButStalls) {
        StreamFixture.Client client = connect();
        byte[] frame = put(1, 1 << 20);
        if (isAdmittedButStalls) {
            receive(client, frame, 0, 50);
        }
        fixture.memory.hold(MemoryPool.UPLOADS).add(fixture.memory.limitBytes(MemoryPool.UPLOADS));
        receive(client, frame, isAdmittedButStalls ? 50 : 0, 100);
        fixture.run(isAdmittedButStalls ? Progress.CLIENT_STALL_MILLIS : 1_100);
        fixture.memory.hasRoom(MemoryPool.UPLOADS, 1 << 20);
        fixture.settle();
        assertThat(client.responses()).containsExactly("1:503");

        receive(client, frame, 100, frame.length - 1);
        byte[] next = put(2, 10);
        byte[] rest =
                ByteBuffer.allocate(1 + next.length).put((byte) 0).put(next).array();
        receive(client, rest, 0, rest.length);

        assertThat(client.isReading).isTrue();
        assertThat(fixture.writtenKeys).containsExactly(Key.of("b", "k2"));
    }

    @Test
    void aWaitingFrameIsRefusedIfItsConnectionCannotHoldMore() {
        StreamFixture.Client client = connect();
        fixture.memory.hold(MemoryPool.UPLOADS).add(fixture.memory.limitBytes(MemoryPool.UPLOADS));
        receive(client, put(1, 1 << 20), 0, 100);

        fixture.executor.execute(client.session::onNoRoom);
        fixture.settle();

        assertThat(client.responses()).containsExactly("1:503");
        assertThat(client.isReading).isTrue();
    }

    @Test
    void aFrameHasNotStalledWhileTheNodeDoesNotReadIt() {
        StreamFixture.Client client = connect();
        client.consumesOutput = false;
        client.send(StreamFixture.get(9));
        byte[] frame = put(1, 1 << 20);
        receive(client, frame, 0, 100);
        fixture.completeRead(0, foundValue(StreamSession.FULL_BYTES));
        fixture.memory.hold(MemoryPool.UPLOADS).add(fixture.memory.limitBytes(MemoryPool.UPLOADS));
        fixture.run(2 * Progress.CLIENT_STALL_MILLIS);
        fixture.memory.hasRoom(MemoryPool.UPLOADS, 1 << 20);
        fixture.settle();

        client.consumeAll();
        receive(client, frame, 100, frame.length);

        assertThat(client.responses()).containsExactly("9:200");
        assertThat(fixture.writtenKeys).hasSize(1);
    }

    @Test
    void pingsIdleClientsAndDisconnectsUnresponsiveOnes() {
        StreamFixture.Client responsive = connect();
        StreamFixture.Client unresponsive = connect();
        responsive.received();
        for (int minutes = 0; minutes < 5; minutes++) {
            fixture.run(MINUTE_MILLIS + 5_000);
            for (Frame frame : responsive.received()) {
                responsive.send(new Frame.Pong(((Frame.Ping) frame).id()));
            }
        }
        assertThat(responsive.closed).isFalse();
        assertThat(unresponsive.closed).isTrue();
    }

    @Test
    void notifiesAllClientsOfANewerRing() {
        StreamFixture.Client client = connect();
        Ring ring = initialRing();
        fixture.views.publish(ring);
        Ring newer = changedRing(Recovery.recover(ring, Set.of(1, 2), Set.of(1, 2)));
        fixture.views.publish(newer);
        fixture.run(200);
        assertThat(client.received())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
        assertThat(connect().received())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
    }

    @Test
    void announcesTheStartAndEndOfDraining() {
        Ring ring = initialRing();
        fixture.views.publish(ring);
        fixture.run(200);
        StreamFixture.Client client = connect();
        client.received();
        fixture.views.publish(ring, Condition.DRAINING);
        fixture.settle();
        assertThat(client.received()).containsExactly(new Frame.Draining());
        assertThat(connect().received()).endsWith(new Frame.Draining());
        fixture.views.publish(ring);
        fixture.settle();
        assertThat(client.received()).containsExactly(Streams.LIMITS);
    }

    @Test
    void aStoppingNodeCompletesInFlightRequestsFirst() {
        StreamFixture.Client client = connect();
        client.send(StreamFixture.get(1));
        client.received();
        fixture.executor.execute(client.session::drain);
        client.send(StreamFixture.get(2));
        assertThat(client.responses()).containsExactly("2:503");
        fixture.run(1_000);
        assertThat(client.ended).isFalse();
        fixture.completeRead(0, NOT_FOUND);
        fixture.settle();
        assertThat(client.responses()).containsExactly("1:404");
        assertThat(client.ended).isTrue();
        StreamFixture.Client idle = connect();
        fixture.executor.execute(idle.session::drain);
        fixture.run(1_000);
        assertThat(idle.ended).isTrue();
    }

    @Test
    void rejectsRequestsThatAreInvalidInHttp() {
        StreamFixture.Client client = connect();
        Fields noFields = new Fields();
        Fields duplicateField = new Fields().add("accept", "a/b").add("Accept", "c/d");
        Fields valueWithLineBreak = new Fields().add("x", "a\r\nb: c");
        Fields invalidName = new Fields().add("a b", "c");
        byte[] body = new byte[0];
        client.send(
                new Frame.Request(1, "GET", "v1/kv/b/k", noFields, body),
                new Frame.Request(2, "GET", "/v1/kv/b/k k", noFields, body),
                new Frame.Request(3, "GET", "/v1/kv/b/k", duplicateField, body),
                new Frame.Request(4, "GET", "/v1/kv/b/k", valueWithLineBreak, body),
                new Frame.Request(5, "GET", "/v1/kv/b/k", invalidName, body),
                new Frame.Request(6, "GET", "", noFields, body));
        assertThat(client.responses()).containsExactly("1:400", "2:400", "3:400", "4:400", "5:400", "6:400");
        assertThat(fixture.readCallbacks).isEmpty();
    }

    @Test
    void anUnexpectedFrameEndsTheStreamWithAReason() {
        StreamFixture.Client client = connect();
        client.received();
        client.send(new Frame.Draining(), StreamFixture.get(1));
        List<Frame> received = client.received();
        assertThat(received).hasSize(1);
        Frame.Response response = (Frame.Response) received.get(0);
        assertThat(response.id()).isZero();
        assertThat(response.status()).isEqualTo(400);
        assertThat(new String(response.body(), StandardCharsets.UTF_8))
                .contains("only nodes may send this type of frame");
        assertThat(client.ended).isTrue();
        assertThat(fixture.readCallbacks).isEmpty();
    }

    @Test
    void returns406ForAValueWithTooManyFieldsForAFrame() {
        StreamFixture.Client client = connect();
        client.send(StreamFixture.get(1));
        java.util.Map<String, String> metadata = new java.util.HashMap<>();
        for (int i = 0; i < 300; i++) {
            metadata.put("m" + i, "");
        }
        Dot dot = new Dot(1, 1);
        Content content = Content.value(ValueBytes.of("v"), "", 0).withMetadata(metadata);
        LiveView view = new LiveView(List.of(new Sibling(dot, 1, content, null, List.of())), CausalContext.of(dot, 1));
        fixture.completeRead(0, new ReadResult.Found(view, StreamFixture.QUORUM));
        fixture.settle();
        assertThat(client.responses()).containsExactly("1:406");
    }
}
