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
    private static final int CUT_ONE_IN = 150;
    private static final int CANCEL_ONE_IN = 100;
    private static final int WATCH_ONE_IN = 4;
    private static final int OLD_TICKET_ONE_IN = 4;
    private static final int CUT_WITHIN_NANOS = 20_000_000;

    private final Cluster cluster;
    private final SimLoop loop;
    private final Randomness random;
    private final Map<Integer, StreamConnection> connections = new HashMap<>();
    private final Map<RequestId, String> idHeaders = new HashMap<>();
    private final Map<Key, String> strongEtags = new HashMap<>();
    private final Map<Key, String> tickets = new HashMap<>();
    private final ClientTransport direct;
    private final Runnable responseListener;
    private final Runnable onLost;
    private @Nullable EncodedContexts contextCodec;

    /**
     * @param responseListener called for each response
     * @param onLost called for each request that will get no response
     */
    public StreamClientTransport(Cluster cluster, Runnable responseListener, Runnable onLost) {
        this.responseListener = responseListener;
        this.onLost = onLost;
        this.cluster = cluster;
        this.loop = cluster.simulation().loop();
        this.random = cluster.simulation().fork("client streams");
        this.direct = ClientTransport.direct(cluster);
    }

    private EncodedContexts contextCodec(RunningNode node, Ring ring) {
        EncodedContexts codec = contextCodec;
        if (codec == null) {
            codec = new EncodedContexts(node.node().contextKeys(ring.shape().cluster()));
            contextCodec = codec;
        }
        return codec;
    }

    @Override
    public @Nullable CausalContext roundTrip(Key key, @Nullable CausalContext context) {
        // A client that has a context has already received a response.
        EncodedContexts codec = contextCodec;
        return context == null || codec == null
                ? context
                : ((DecodedContext.Valid) codec.decode(key, codec.encode(key, context))).context();
    }

    @Override
    public RequestId idempotencyId(RequestId generated) {
        String name = Long.toHexString(generated.high()) + Long.toHexString(generated.low());
        RequestId id = RequestIds.ofIdempotencyKey(name);
        idHeaders.put(id, name);
        return id;
    }

    @Override
    public RequestId sequenceId(String sender, long number) {
        RequestId id = direct.sequenceId(sender, number);
        idHeaders.put(id, sender + ":" + number);
        return id;
    }

    @Override
    public Call<ReadResult> read(int machine, ReadRequest request, ObjLongConsumer<ReadResult> onResult) {
        RunningNode node = cluster.node(machine);
        Ring ring = node.ring();
        if (ring == null) {
            return direct.read(machine, request, onResult);
        }
        StreamRequestCheck check = StreamRequestCheck.of(request, contextCodec(node, ring));
        Call<ReadResult> call = new Call<>(cluster.machine(machine).name(), loop, request.budgetMillis());
        sendAndVerify(machine, check, call, (result, wallMillis) -> {
            call.complete((ReadResult) result);
            onResult.accept((ReadResult) result, wallMillis);
        });
        return call;
    }

    @Override
    public Call<WriteResult> write(int machine, WriteRequest request, Consumer<WriteResult> onResult) {
        RunningNode node = cluster.node(machine);
        Ring ring = node.ring();
        if (ring == null) {
            return direct.write(machine, request, onResult);
        }
        RequestId id = request.id();
        StreamRequestCheck check =
                StreamRequestCheck.of(request, id == null ? null : idHeaders.get(id), contextCodec(node, ring));
        Call<WriteResult> call = new Call<>(cluster.machine(machine).name(), loop, request.budgetMillis());
        sendAndVerify(machine, check, call, (result, wallMillis) -> {
            call.complete((WriteResult) result);
            onResult.accept((WriteResult) result);
        });
        return call;
    }

    /** Sends a request on a strong key or lock. Some reads become watches of the version that was read last. */
    public Call<StrongResult> executeStrong(int machine, StrongRequest request, Consumer<StrongResult> onResult) {
        RequestId id = request.attempt().id();
        boolean isWatch = request.command().kind() == StrongCommand.Kind.GET && random.nextInt(WATCH_ONE_IN) == 0;
        String etag = isWatch ? strongEtags.get(request.key()) : null;
        return executeStrong(
                machine, new StrongStreamRequest(request, id == null ? null : idHeaders.get(id), etag, null), onResult);
    }

    /** Reads a lock as one of its waiters. Some waiters send the ticket that was issued last, which may be in use. */
    public Call<StrongResult> readInQueue(int machine, StrongRequest request, Consumer<StrongResult> onResult) {
        String queue = random.nextInt(OLD_TICKET_ONE_IN) == 0 ? tickets.getOrDefault(request.key(), "queue") : "queue";
        return executeStrong(machine, new StrongStreamRequest(request, null, null, queue), onResult);
    }

    private Call<StrongResult> executeStrong(int machine, StrongStreamRequest sent, Consumer<StrongResult> onResult) {
        RunningNode node = cluster.node(machine);
        StrongRequest request = sent.request();
        if (node.ring() == null) {
            return node.executeStrong(request, onResult);
        }
        Call<StrongResult> call = new Call<>(cluster.machine(machine).name(), loop, sent.budgetMillis());
        send(machine, sent::frame, call, (response, observed) -> {
            StrongResult result = sent.verifiedResult(response, observed);
            if (result instanceof StrongResult.Read read && read.value() != null) {
                strongEtags.put(request.key(), read.view().etag());
            }
            String applied = response.fields().get("preference-applied");
            if (applied != null && applied.startsWith("queue=")) {
                tickets.put(request.key(), applied.split(",", 2)[0]);
            }
            call.complete(result);
            onResult.accept(result);
        });
        return call;
    }

    private void sendAndVerify(int machine, StreamRequestCheck check, Call<?> call, ObjLongConsumer<Object> onResult) {
        RunningNode node = cluster.node(machine);
        EncodedContexts codec = Invariants.checkNotNull(contextCodec, "the request was encoded with them");
        send(
                machine,
                check::frame,
                call,
                (response, observed) -> onResult.accept(
                        check.verifiedResult(response, observed, codec),
                        observed == null ? node.wallMillis() : observed.wallMillis()));
    }

    private void send(
            int machine,
            IntFunction<Frame.Request> frameForId,
            Call<?> call,
            BiConsumer<Frame.Response, StreamService.@Nullable ObservedRequest> onResponse) {
        RunningNode node = cluster.node(machine);
        StreamConnection connection = connections.get(machine);
        if (connection == null || !connection.isOpenTo(node)) {
            if (connection != null) {
                connection.onEnd();
            }
            connection = new StreamConnection(loop, node, random.fork(node.machine() + connections.size()));
            connections.put(machine, connection);
        }
        StreamConnection.Pending request = new StreamConnection.Pending(
                frameForId,
                (response, observed) -> {
                    responseListener.run();
                    onResponse.accept(response, observed);
                },
                () -> {
                    call.markLost();
                    onLost.run();
                });
        connection.send(request, random.nextInt(CANCEL_ONE_IN) == 0);
        if (random.nextInt(CUT_ONE_IN) == 0) {
            loop.schedule(random.nextInt(CUT_WITHIN_NANOS), "stream", connection::cut);
        }
    }
}
