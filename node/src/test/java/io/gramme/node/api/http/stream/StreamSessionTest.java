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
        return next(InitialRing.found(RingShape.of(new ClusterId(1, 1), 16, 3), initialMembers));
    }

    private static Ring next(Change change) {
        return ((Change.Changed) change).next();
    }

    @Test
    void whatIsReadyInOneTurnIsWrittenAtOnce() {
        StreamBench.Client client = client();
        assertThat(client.heard()).containsExactly(Streams.LIMITS);
        client.send(StreamBench.get(1), StreamBench.get(2), StreamBench.get(3));
        bench.executor.execute(() -> {
            bench.reads.get(2).accept(NOTHING);
            bench.reads.get(0).accept(NOTHING);
        });
        bench.settle();
        assertThat(client.writes).hasSize(1);
        assertThat(client.answers()).containsExactly("3:404", "1:404");
    }

    @Test
    void oneRequestTooManyIsRefusedAndTheStreamGoesOn() {
        StreamBench.Client client = client();
        for (int id = 1; id <= Streams.LIMITS.requests() + 1; id++) {
            client.send(StreamBench.get(id));
        }
        assertThat(client.answers()).containsExactly(Streams.LIMITS.requests() + 1 + ":503");
        bench.answer(5, NOTHING);
        bench.settle();
        assertThat(client.answers()).containsExactly("6:404");
        client.send(StreamBench.get(7_000));
        assertThat(bench.reads).hasSize(Streams.LIMITS.requests() + 1);
    }

    @Test
    void aRequestThatIsCalledOffMakesRoomAndIsNotAnswered() {
        StreamBench.Client client = client();
        for (int id = 1; id <= Streams.LIMITS.requests(); id++) {
            client.send(StreamBench.get(id));
        }
        client.send(new Frame.Cancel(4), new Frame.Cancel(99_999), StreamBench.get(8_000));
        bench.answer(3, NOTHING);
        bench.answer(Streams.LIMITS.requests(), NOTHING);
        bench.settle();
        assertThat(client.answers()).containsExactly("8000:404");
    }

    @Test
    void aClientThatDoesNotReadIsReadNoFurtherAndHoldsUpNobody() {
        StreamBench.Client slow = client();
        StreamBench.Client other = client();
        slow.takes = false;
        slow.send(StreamBench.get(1));
        bench.answer(0, value(StreamSession.FULL_BYTES));
        bench.settle();
        assertThat(slow.reads).isFalse();
        other.send(StreamBench.get(2));
        bench.answer(1, NOTHING);
        bench.settle();
        assertThat(other.answers()).containsExactly("2:404");
        slow.takeAll();
        assertThat(slow.reads).isTrue();
    }

    @Test
    void aClientThatTakesNothingForAMinuteIsLetGo() {
        StreamBench.Client slow = client();
        slow.takes = false;
        slow.send(StreamBench.get(1), StreamBench.get(2));
        bench.answer(0, value(StreamSession.FULL_BYTES));
        bench.run(MINUTE / 2);
        // Something moves: the clock begins anew.
        bench.answer(1, value(1));
        bench.run(MINUTE / 2 + 10_000);
        assertThat(slow.closed).isFalse();
        bench.run(MINUTE / 2);
        assertThat(slow.closed).isTrue();
    }

    @Test
    void aClientThatNothingCanBeSentToEndsAloneAndTheOthersAreAnswered() {
        StreamBench.Client broken = client();
        StreamBench.Client other = client();
        other.heard();
        broken.fails = true;
        broken.send(StreamBench.get(1));
        other.send(StreamBench.get(2), StreamBench.get(3));
        bench.executor.execute(() -> {
            bench.reads.get(0).accept(NOTHING);
            bench.reads.get(1).accept(NOTHING);
        });
        bench.settle();
        assertThat(broken.closed).isTrue();
        assertThat(other.answers()).containsExactly("2:404");
        bench.answer(2, NOTHING);
        bench.settle();
        assertThat(other.answers()).containsExactly("3:404");
    }

    @Test
    void aClientThatSendsOnAfterItsStreamHasEndedAndTakesNothingIsLetGo() {
        StreamBench.Client client = client();
        client.takes = false;
        client.send(new Frame.Draining());
        assertThat(client.ended).isTrue();
        for (int i = 0; i < 30; i++) {
            bench.run(MINUTE / 6);
            client.send(new Frame.Ping(i));
        }
        assertThat(client.closed).isTrue();
    }

    @Test
    void whatWaitsForAClientIsBounded() {
        StreamBench.Client slow = client();
        slow.takes = false;
        int size = 8 << 20;
        for (int id = 1; id <= 12; id++) {
            slow.send(StreamBench.get(id));
        }
        for (int i = 0; i < 12; i++) {
            bench.answer(i, value(size));
        }
        bench.settle();
        assertThat(slow.unsent())
                .isBetween(StreamSession.MOST_UNREAD_BYTES, StreamSession.MOST_UNREAD_BYTES + 2L * size);
        assertThat(slow.answers()).contains("1:200", "12:503");
    }

    @Test
    void whatWaitsForAllClientsIsBoundedAndCostsOnlyThoseForWhichMuchWaits() {
        int size = 8 << 20;
        int id = 0;
        List<StreamBench.Client> slow = List.of(client(), client(), client());
        long unsent = 0;
        int refused = 0;
        for (StreamBench.Client one : slow) {
            one.takes = false;
            for (int last = id + 7; id < last; id++) {
                one.send(StreamBench.get(id));
            }
            for (int read = id - 7; read < id; read++) {
                bench.answer(read, value(size));
                bench.settle();
                refused += one.answers().toString().contains("503") ? 1 : 0;
            }
            unsent += one.unsent();
        }
        assertThat(unsent).isBetween(Streams.MOST_UNSENT_BYTES, Streams.MOST_UNSENT_BYTES + 3L * size);
        assertThat(refused).isPositive();
        StreamBench.Client other = client();
        other.send(StreamBench.get(id));
        bench.answer(id, value(size));
        bench.settle();
        assertThat(other.answers()).containsExactly(id + ":200");
        slow.forEach(one -> bench.executor.execute(one.session::onClosed));
        bench.settle();
        assertThat(bench.streams.isFull()).isFalse();
    }

    @Test
    void aSilentClientIsAskedWhetherItIsThere() {
        StreamBench.Client polite = client();
        StreamBench.Client gone = client();
        polite.heard();
        for (int minutes = 0; minutes < 5; minutes++) {
            bench.run(MINUTE + 5_000);
            for (Frame frame : polite.heard()) {
                polite.send(new Frame.Pong(((Frame.Ping) frame).id()));
            }
        }
        assertThat(polite.closed).isFalse();
        assertThat(gone.closed).isTrue();
    }

    @Test
    void allAreToldOfANewerRing() {
        StreamBench.Client client = client();
        Ring ring = founded();
        bench.views.show(ring);
        Ring newer = next(Recovery.recover(ring, Set.of(1, 2), Set.of(1, 2)));
        bench.views.show(newer);
        bench.run(200);
        assertThat(client.heard())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
        assertThat(client().heard())
                .containsExactly(
                        Streams.LIMITS,
                        new Frame.RingChanged("2." + newer.epoch().number()));
    }

    @Test
    void aNodeThatDrainsSaysSoAndWhenItServesAgain() {
        Ring ring = founded();
        bench.views.show(ring);
        bench.run(200);
        StreamBench.Client client = client();
        client.heard();
        bench.views.show(ring, Condition.DRAINING);
        bench.settle();
        assertThat(client.heard()).containsExactly(new Frame.Draining());
        assertThat(client().heard()).endsWith(new Frame.Draining());
        bench.views.show(ring);
        bench.settle();
        assertThat(client.heard()).containsExactly(Streams.LIMITS);
    }

    @Test
    void aNodeThatStopsAnswersWhatIsUnderWayFirst() {
        StreamBench.Client client = client();
        client.send(StreamBench.get(1));
        client.heard();
        bench.executor.execute(client.session::leave);
        client.send(StreamBench.get(2));
        assertThat(client.answers()).containsExactly("2:503");
        bench.run(1_000);
        assertThat(client.ended).isFalse();
        bench.answer(0, NOTHING);
        bench.settle();
        assertThat(client.answers()).containsExactly("1:404");
        assertThat(client.ended).isTrue();
        StreamBench.Client idle = client();
        bench.executor.execute(idle.session::leave);
        bench.run(1_000);
        assertThat(idle.ended).isTrue();
    }

    @Test
    void whatHttpWouldRefuseIsRefused() {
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
        assertThat(client.answers()).containsExactly("1:400", "2:400", "3:400", "4:400", "5:400", "6:400");
        assertThat(bench.reads).isEmpty();
    }

    @Test
    void aFrameThatNobodyUnderstandsEndsTheStreamWithAReason() {
        StreamBench.Client client = client();
        client.heard();
        client.send(new Frame.Draining(), StreamBench.get(1));
        List<Frame> heard = client.heard();
        assertThat(heard).hasSize(1);
        Frame.Response answer = (Frame.Response) heard.get(0);
        assertThat(answer.id()).isZero();
        assertThat(answer.status()).isEqualTo(400);
        assertThat(new String(answer.body(), StandardCharsets.UTF_8))
                .contains("only nodes may send this type of frame");
        assertThat(client.ended).isTrue();
        assertThat(bench.reads).isEmpty();
    }

    @Test
    void aValueWithMoreFieldsThanAFrameHasIsLeftToHttp() {
        StreamBench.Client client = client();
        client.send(StreamBench.get(1));
        java.util.Map<String, String> metadata = new java.util.HashMap<>();
        for (int i = 0; i < 300; i++) {
            metadata.put("m" + i, "");
        }
        Dot dot = new Dot(1, 1);
        Content content = Content.value(ValueBytes.of("v"), "", 0).withMetadata(metadata);
        LiveView view = new LiveView(List.of(new Sibling(dot, 1, content, null, List.of())), CausalContext.of(dot, 1));
        bench.answer(0, new ReadResult.Found(view, StreamBench.REACHED));
        bench.settle();
        assertThat(client.answers()).containsExactly("1:406");
    }
}
