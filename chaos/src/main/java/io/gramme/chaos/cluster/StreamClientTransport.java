package io.gramme.chaos.cluster;

import io.gramme.common.stream.Frame;
import io.gramme.node.api.http.exchange.RequestIds;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DecodedContext;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests as frames over client streams, with one connection per node. Connections occasionally break and
 * requests are occasionally cancelled. Each response is checked against the coordinator's result before it is
 * delivered.
 */
public final class StreamClientTransport implements ClientTransport {
    private static final int CUT_EVERY = 150;
    private static final int CANCEL_EVERY = 100;
    private static final int WATCH_EVERY = 4;
    private static final int CUT_WITHIN_NANOS = 20_000_000;

    private final Cluster cluster;
    private final SimLoop time;
    private final Randomness random;
    private final Map<Integer, StreamConnection> connections = new HashMap<>();
    private final Map<RequestId, String> names = new HashMap<>();
    private final Map<Key, String> strongEtags = new HashMap<>();
    private final ClientTransport direct;
    private final Runnable responseListener;
    private final Runnable onLost;
    private @Nullable EncodedContexts tokens;

    /**
     * @param responseListener called for each response
     * @param onLost called for each request that will get no response
     */
    public StreamClientTransport(Cluster cluster, Runnable responseListener, Runnable onLost) {
        this.responseListener = responseListener;
        this.onLost = onLost;
        this.cluster = cluster;
        this.time = cluster.simulation().loop();
        this.random = cluster.simulation().fork("client streams");
        this.direct = ClientTransport.direct(cluster);
    }

    private EncodedContexts tokens(RunningNode node, Ring ring) {
        EncodedContexts known = tokens;
        if (known == null) {
            known = new EncodedContexts(node.node().contextKeys(ring.shape().cluster()));
            tokens = known;
        }
        return known;
    }

    @Override
    public @Nullable CausalContext carried(Key key, @Nullable CausalContext context) {
        // A client that has a context has already received a response.
        EncodedContexts known = tokens;
        return context == null || known == null
                ? context
                : ((DecodedContext.Valid) known.decode(key, known.encode(key, context))).context();
    }

    @Override
    public RequestId named(RequestId drawn) {
        String name = Long.toHexString(drawn.high()) + Long.toHexString(drawn.low());
        RequestId id = RequestIds.ofName(name);
        names.put(id, name);
        return id;
    }

    @Override
    public RequestId numbered(String sender, long number) {
        RequestId id = direct.numbered(sender, number);
        names.put(id, sender + ":" + number);
        return id;
    }

    @Override
    public Call<ReadResult> read(int machine, ReadRequest request, ObjLongConsumer<ReadResult> then) {
        RunningNode node = cluster.node(machine);
        Ring ring = node.ring();
        if (ring == null) {
            return direct.read(machine, request, then);
        }
        StreamRequestCheck check = StreamRequestCheck.of(request, tokens(node, ring));
        Call<ReadResult> call = new Call<>(cluster.machine(machine).name(), time, request.budgetMillis());
        check(machine, check, call, (result, wallMillis) -> {
            call.end((ReadResult) result);
            then.accept((ReadResult) result, wallMillis);
        });
        return call;
    }

    @Override
    public Call<WriteResult> write(int machine, WriteRequest request, Consumer<WriteResult> then) {
        RunningNode node = cluster.node(machine);
        Ring ring = node.ring();
        if (ring == null) {
            return direct.write(machine, request, then);
        }
        RequestId id = request.id();
        StreamRequestCheck check =
                StreamRequestCheck.of(request, id == null ? null : names.get(id), tokens(node, ring));
        Call<WriteResult> call = new Call<>(cluster.machine(machine).name(), time, request.budgetMillis());
        check(machine, check, call, (result, wallMillis) -> {
            call.end((WriteResult) result);
            then.accept((WriteResult) result);
        });
        return call;
    }

    /** Sends a request on a strong key or lock. Some reads become watches of the version that was read last. */
    public Call<StrongResult> strong(int machine, StrongRequest request, Consumer<StrongResult> then) {
        RunningNode node = cluster.node(machine);
        if (node.ring() == null) {
            return node.strong(request, then);
        }
        RequestId id = request.attempt().id();
        boolean watches = request.command().kind() == StrongCommand.Kind.GET && random.nextInt(WATCH_EVERY) == 0;
        StrongStreamRequest sent = new StrongStreamRequest(
                request, id == null ? null : names.get(id), watches ? strongEtags.get(request.key()) : null);
        Call<StrongResult> call = new Call<>(cluster.machine(machine).name(), time, sent.budgetMillis());
        send(machine, sent::frame, call, (response, observed) -> {
            StrongResult result = sent.resultOf(response, observed);
            if (result instanceof StrongResult.Read read && read.value() != null) {
                strongEtags.put(request.key(), read.view().etag());
            }
            call.end(result);
            then.accept(result);
        });
        return call;
    }

    private void check(int machine, StreamRequestCheck check, Call<?> call, ObjLongConsumer<Object> then) {
        RunningNode node = cluster.node(machine);
        EncodedContexts contexts = Invariants.present(tokens, "the request was encoded with them");
        send(
                machine,
                check::frame,
                call,
                (response, observed) -> then.accept(
                        check.verifiedResult(response, observed, contexts),
                        observed == null ? node.wallMillis() : observed.wallMillis()));
    }

    private void send(
            int machine,
            IntFunction<Frame.Request> frame,
            Call<?> call,
            BiConsumer<Frame.Response, StreamService.@Nullable ObservedRequest> onResponse) {
        RunningNode node = cluster.node(machine);
        StreamConnection connection = connections.get(machine);
        if (connection == null || !connection.isOpenTo(node)) {
            if (connection != null) {
                connection.onEnd();
            }
            connection = new StreamConnection(time, node, random.fork(node.machine() + connections.size()));
            connections.put(machine, connection);
        }
        StreamConnection.Pending request = new StreamConnection.Pending(
                frame,
                (response, observed) -> {
                    responseListener.run();
                    onResponse.accept(response, observed);
                },
                () -> {
                    call.lose();
                    onLost.run();
                });
        connection.send(request, random.nextInt(CANCEL_EVERY) == 0);
        if (random.nextInt(CUT_EVERY) == 0) {
            time.schedule(random.nextInt(CUT_WITHIN_NANOS), "stream", connection::cut);
        }
    }
}
