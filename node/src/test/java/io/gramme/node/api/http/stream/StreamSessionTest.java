package io.gramme.node.api.http.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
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
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.change.Change;
import io.gramme.ring.change.InitialRing;
import io.gramme.ring.change.Recovery;
import io.gramme.ring.plan.JoiningNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StreamSessionTest {
    private static final ReadResult NOTHING = new ReadResult.NotFound(null, StreamBench.REACHED);
    private static final int MINUTE = 60_000;

    private final StreamBench bench = new StreamBench();

    private StreamBench.Client client() {
        StreamBench.Client client = bench.new Client();
        bench.settle();
        return client;
    }

    private static ReadResult value(int bytes) {
        Dot dot = new Dot(1, 1);
        Sibling sibling = new Sibling(dot, 1, Content.value(ValueBytes.of(new byte[bytes]), "", 0), null, List.of());
        return new ReadResult.Found(new LiveView(List.of(sibling), CausalContext.of(dot, 1)), StreamBench.REACHED);
    }

    private static Ring founded() {
        List<JoiningNode> initialMembers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String at = "127.0.0.1:" + (7070 + i);
            initialMembers.add(new JoiningNode(new NodeId(0, i), "n" + i, "z", 1, new Addresses(at, at, at)));
        }
        return next(InitialRing.create(RingShape.of(new ClusterId(1, 1), 16, 3), initialMembers));
    }

    private static Ring next(Change change) {
        return ((Change.Changed) change).next();
    }

    @Test
    void responsesOfOneLoopTaskShareOneWrite() {
        StreamBench.Client client = client();
        assertThat(client.received()).containsExactly(Streams.LIMITS);
        client.send(StreamBench.get(1), StreamBench.get(2), StreamBench.get(3));
        bench.executor.execute(() -> {
            bench.reads.get(2).accept(NOTHING);
            bench.reads.get(0).accept(NOTHING);
        });
        bench.settle();
        assertThat(client.writes).hasSize(1);
        assertThat(client.responses()).containsExactly("3:404", "1:404");
    }

    @Test
    void rejectsARequestBeyondTheLimitAndKeepsTheStream() {
        StreamBench.Client client = client();
        for (int id = 1; id <= Streams.LIMITS.requests() + 1; id++) {
            client.send(StreamBench.get(id));
        }
        assertThat(client.responses()).containsExactly(Streams.LIMITS.requests() + 1 + ":503");
        bench.completeRead(5, NOTHING);
        bench.settle();
        assertThat(client.responses()).containsExactly("6:404");
        client.send(StreamBench.get(7_000));
        assertThat(bench.reads).hasSize(Streams.LIMITS.requests() + 1);
    }

    @Test
    void aCancelledRequestFreesItsSlotAndGetsNoResponse() {
        StreamBench.Client client = client();
        for (int id = 1; id <= Streams.LIMITS.requests(); id++) {
            client.send(StreamBench.get(id));
        }
        client.send(new Frame.Cancel(4), new Frame.Cancel(99_999), StreamBench.get(8_000));
        bench.completeRead(3, NOTHING);
        bench.completeRead(Streams.LIMITS.requests(), NOTHING);
        bench.settle();
        assertThat(client.responses()).containsExactly("8000:404");
    }

    @Test
    void pausesAStalledClientWithoutBlockingOthers() {
        StreamBench.Client slow = client();
        StreamBench.Client other = client();
        slow.consumes = false;
        slow.send(StreamBench.get(1));
        bench.completeRead(0, value(StreamSession.FULL_BYTES));
        bench.settle();
        assertThat(slow.reads).isFalse();
        other.send(StreamBench.get(2));
        bench.completeRead(1, NOTHING);
        bench.settle();
        assertThat(other.responses()).containsExactly("2:404");
        slow.consumeAll();
        assertThat(slow.reads).isTrue();
    }

    @Test
    void disconnectsAClientThatReadsNothingForAMinute() {
        StreamBench.Client slow = client();
        slow.consumes = false;
        slow.send(StreamBench.get(1), StreamBench.get(2));
        bench.completeRead(0, value(StreamSession.FULL_BYTES));
        bench.run(MINUTE / 2);
        // Progress restarts the timeout.
        bench.completeRead(1, value(1));
        bench.run(MINUTE / 2 + 10_000);
        assertThat(slow.closed).isFalse();
        bench.run(MINUTE / 2);
        assertThat(slow.closed).isTrue();
    }

    @Test
    void aFailedSendClosesOnlyItsOwnStream() {
        StreamBench.Client broken = client();
        StreamBench.Client other = client();
        other.received();
        broken.fails = true;
        broken.send(StreamBench.get(1));
        other.send(StreamBench.get(2), StreamBench.get(3));
        bench.executor.execute(() -> {
            bench.reads.get(0).accept(NOTHING);
            bench.reads.get(1).accept(NOTHING);
        });
        bench.settle();
        assertThat(broken.closed).isTrue();
        assertThat(other.responses()).containsExactly("2:404");
        bench.completeRead(2, NOTHING);
        bench.settle();
        assertThat(other.responses()).containsExactly("3:404");
    }

    @Test
    void disconnectsAStalledClientThatKeepsSendingAfterTheEnd() {
        StreamBench.Client client = client();
        client.consumes = false;
        client.send(new Frame.Draining());
        assertThat(client.ended).isTrue();
        for (int i = 0; i < 30; i++) {
            bench.run(MINUTE / 6);
            client.send(new Frame.Ping(i));
        }
        assertThat(client.closed).isTrue();
    }

    @Test
    void boundsTheUnsentBytesOfOneClient() {
        StreamBench.Client slow = client();
        slow.consumes = false;
        int size = 8 << 20;
        for (int id = 1; id <= 12; id++) {
            slow.send(StreamBench.get(id));
        }
        for (int i = 0; i < 12; i++) {
            bench.completeRead(i, value(size));
        }
        bench.settle();
        assertThat(slow.unsent()).isBetween(StreamSession.MAX_UNREAD_BYTES, StreamSession.MAX_UNREAD_BYTES + 2L * size);
        assertThat(slow.responses()).contains("1:200", "12:503");
    }

    @Test
    void boundsTotalUnsentBytesAndRejectsOnlyBackloggedClients() {
        int size = 8 << 20;
        int id = 0;
        List<StreamBench.Client> slow = List.of(client(), client(), client());
        long unsent = 0;
        int refused = 0;
        for (StreamBench.Client one : slow) {
            one.consumes = false;
            for (int last = id + 7; id < last; id++) {
                one.send(StreamBench.get(id));
            }
            for (int read = id - 7; read < id; read++) {
                bench.completeRead(read, value(size));
                bench.settle();
                refused += one.responses().toString().contains("503") ? 1 : 0;
            }
            unsent += one.unsent();
        }
        assertThat(unsent).isBetween(Streams.MAX_UNSENT_BYTES, Streams.MAX_UNSENT_BYTES + 3L * size);
        assertThat(refused).isPositive();
        StreamBench.Client other = client();
        other.send(StreamBench.get(id));
        bench.completeRead(id, value(size));
        bench.settle();
        assertThat(other.responses()).containsExactly(id + ":200");
        slow.forEach(one -> bench.executor.execute(one.session::onClosed));
        bench.settle();
        assertThat(bench.streams.isFull()).isFalse();
    }

    @Test
    void pingsIdleClientsAndDisconnectsUnresponsiveOnes() {
        StreamBench.Client responsive = client();
        StreamBench.Client gone = client();
        responsive.received();
        for (int minutes = 0; minutes < 5; minutes++) {
            bench.run(MINUTE + 5_000);
            for (Frame frame : responsive.received()) {
                responsive.send(new Frame.Pong(((Frame.Ping) frame).id()));
            }
        }
        assertThat(responsive.closed).isFalse();
        assertThat(gone.closed).isTrue();
    }

    @Test
    void notifiesAllClientsOfANewerRing() {
        StreamBench.Client client = client();
        Ring ring = founded();
        bench.views.publish(ring);
        Ring newer = next(Recovery.recover(ring, Set.of(1, 2), Set.of(1, 2)));
        bench.views.publish(newer);
        bench.run(200);
        assertThat(client.received())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
        assertThat(client().received())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
    }

    @Test
    void announcesTheStartAndEndOfDraining() {
        Ring ring = founded();
        bench.views.publish(ring);
        bench.run(200);
        StreamBench.Client client = client();
        client.received();
        bench.views.publish(ring, Condition.DRAINING);
        bench.settle();
        assertThat(client.received()).containsExactly(new Frame.Draining());
        assertThat(client().received()).endsWith(new Frame.Draining());
        bench.views.publish(ring);
        bench.settle();
        assertThat(client.received()).containsExactly(Streams.LIMITS);
    }

    @Test
    void aStoppingNodeCompletesInFlightRequestsFirst() {
        StreamBench.Client client = client();
        client.send(StreamBench.get(1));
        client.received();
        bench.executor.execute(client.session::leave);
        client.send(StreamBench.get(2));
        assertThat(client.responses()).containsExactly("2:503");
        bench.run(1_000);
        assertThat(client.ended).isFalse();
        bench.completeRead(0, NOTHING);
        bench.settle();
        assertThat(client.responses()).containsExactly("1:404");
        assertThat(client.ended).isTrue();
        StreamBench.Client idle = client();
        bench.executor.execute(idle.session::leave);
        bench.run(1_000);
        assertThat(idle.ended).isTrue();
    }

    @Test
    void rejectsRequestsThatAreInvalidInHttp() {
        StreamBench.Client client = client();
        Fields none = new Fields();
        Fields twice = new Fields().add("accept", "a/b").add("Accept", "c/d");
        Fields split = new Fields().add("x", "a\r\nb: c");
        Fields name = new Fields().add("a b", "c");
        byte[] body = new byte[0];
        client.send(
                new Frame.Request(1, "GET", "v1/kv/b/k", none, body),
                new Frame.Request(2, "GET", "/v1/kv/b/k k", none, body),
                new Frame.Request(3, "GET", "/v1/kv/b/k", twice, body),
                new Frame.Request(4, "GET", "/v1/kv/b/k", split, body),
                new Frame.Request(5, "GET", "/v1/kv/b/k", name, body),
                new Frame.Request(6, "GET", "", none, body));
        assertThat(client.responses()).containsExactly("1:400", "2:400", "3:400", "4:400", "5:400", "6:400");
        assertThat(bench.reads).isEmpty();
    }

    @Test
    void anUnexpectedFrameEndsTheStreamWithAReason() {
        StreamBench.Client client = client();
        client.received();
        client.send(new Frame.Draining(), StreamBench.get(1));
        List<Frame> received = client.received();
        assertThat(received).hasSize(1);
        Frame.Response response = (Frame.Response) received.get(0);
        assertThat(response.id()).isZero();
        assertThat(response.status()).isEqualTo(400);
        assertThat(new String(response.body(), StandardCharsets.UTF_8))
                .contains("only nodes may send this type of frame");
        assertThat(client.ended).isTrue();
        assertThat(bench.reads).isEmpty();
    }

    @Test
    void returns406ForAValueWithTooManyFieldsForAFrame() {
        StreamBench.Client client = client();
        client.send(StreamBench.get(1));
        java.util.Map<String, String> metadata = new java.util.HashMap<>();
        for (int i = 0; i < 300; i++) {
            metadata.put("m" + i, "");
        }
        Dot dot = new Dot(1, 1);
        Content content = Content.value(ValueBytes.of("v"), "", 0).withMetadata(metadata);
        LiveView view = new LiveView(List.of(new Sibling(dot, 1, content, null, List.of())), CausalContext.of(dot, 1));
        bench.completeRead(0, new ReadResult.Found(view, StreamBench.REACHED));
        bench.settle();
        assertThat(client.responses()).containsExactly("1:406");
    }
}
