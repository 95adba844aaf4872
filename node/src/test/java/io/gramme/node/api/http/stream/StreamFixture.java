package io.gramme.node.api.http.stream;

import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import io.gramme.common.stream.FrameReader;
import io.gramme.common.stream.FrameWriter;
import io.gramme.node.api.audit.AuditLog;
import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.data.DataServices;
import io.gramme.node.api.http.data.ValueResponses;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.base.admission.MemoryBudget;
import io.gramme.node.base.admission.PauseDetector;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.requests.RecentRequests;
import io.gramme.node.base.requests.ServiceLevels;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimFiles;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.cluster.access.OpenAccess;
import io.gramme.node.cluster.buckets.BucketEditor;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.ClusterView.PeerView;
import io.gramme.node.cluster.membership.ClusterViews;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Client streams on virtual time, with real routes and a coordinator whose reads the test completes. */
final class StreamFixture implements Coordinator {
    static final AchievedQuorum QUORUM = new AchievedQuorum(2, 3, 2, 0, 0, Epoch.NONE);

    final List<Consumer<ReadResult>> readCallbacks = new ArrayList<>();
    final SimLoop loop = new SimLoop();
    final SimClock clock = new SimClock(loop);
    final SimExecutor executor = new SimExecutor(loop, "loop");
    final Views views = new Views();
    final MemoryBudget memory =
            new MemoryBudget(new MemoryBudget.Size(256L << 20, 256L << 20, 1), clock, AdmissionMetrics.NONE);
    final Streams streams;
    final List<Key> writtenKeys = new ArrayList<>();
    int listCount;

    StreamFixture() {
        SimTimers timers = new SimTimers(loop, executor, clock);
        List<byte[]> contextSecrets = List.of(new byte[32]);
        HttpSettings settings = new HttpSettings("c", 2_000, HttpSettings.VALUE_LIMIT_BYTES, "v", List.of());
        DataServices services = new DataServices(
                this,
                views,
                bucket -> BucketSettings.NONE,
                new ValueResponses(new EncodedContexts(contextSecrets)),
                contextSecrets,
                settings,
                clock,
                timers,
                new RequestGate(
                        new RequestGate.Ports(
                                new PauseDetector(clock, timers), timers, memory, bucket -> BucketSettings.NONE),
                        settings),
                new SeededRandomness(1),
                new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE),
                Tracer.OFF);
        BucketEditor noEditor = null;
        DataApi api = new DataApi(
                services,
                new BucketRoutes(services, noEditor),
                HttpMetrics.NONE,
                new AccessControl(OpenAccess::get, services.settings(), clock),
                new AuditTrail(new AuditLog(SimFiles.empty(), executor), () -> "n0", clock));
        streams = new Streams(new Streams.Ports(api, views, timers, executor));
    }

    /** The event loop's view of the cluster. */
    final class Views implements ClusterViews {
        private ClusterView view = new ClusterView(null, new NodeId(0, 0), Map.of(), true);
        private final List<Listener> listeners = new ArrayList<>();

        void publish(Ring ring, Condition... conditions) {
            ClusterView before = view;
            PeerView self = new PeerView(Liveness.ALIVE, true, Set.of(conditions), Set.of());
            view = new ClusterView(ring, new NodeId(0, 0), Map.of(0, self), true);
            executor.execute(() -> listeners.forEach(listener -> listener.onView(before, view)));
        }

        @Override
        public ClusterView current() {
            return view;
        }

        @Override
        public void onChange(Listener listener) {
            listeners.add(listener);
        }

        @Override
        public void requestRing(Epoch epoch, NodeId from) {}

        @Override
        public void reportPeerDelivery(NodeId peer, boolean arrived) {}
    }

    /** A client and its connection, which consumes all output by default. */
    final class Client implements StreamPort {
        final List<List<Frame>> writes = new ArrayList<>();
        private final FrameReader frameReader = new FrameReader(1 << 30);
        final StreamSession session = streams.open(new StreamClient(null, null, "here"), this);
        boolean consumesOutput = true;
        /** Makes every write to this client fail. */
        boolean failsSends;

        boolean isReading = true;
        boolean ended;
        boolean closed;
        long waitedMillis;
        private final ArrayDeque<Runnable> blockedWrites = new ArrayDeque<>();

        void send(Frame... frames) {
            FrameWriter writer = new FrameWriter();
            for (Frame frame : frames) {
                writer.write(frame);
            }
            sendBytes(writer.drain());
        }

        void sendBytes(byte[] bytes) {
            executor.execute(() -> session.onBytes(bytes, bytes.length));
            settle();
        }

        /** Returns the frames received since the last call. */
        List<Frame> received() {
            List<Frame> all = writes.stream().flatMap(List::stream).toList();
            writes.clear();
            return all;
        }

        /** Returns the responses among those frames, as {@code id:status}. */
        List<String> responses() {
            return received().stream()
                    .filter(Frame.Response.class::isInstance)
                    .map(Frame.Response.class::cast)
                    .map(response -> response.id() + ":" + response.status())
                    .toList();
        }

        /** Reads one part of the output. */
        void consumePart() {
            executor.execute(blockedWrites.remove());
            settle();
        }

        void consumeAll() {
            consumesOutput = true;
            if (!blockedWrites.isEmpty()) {
                consumePart();
            }
        }

        @Override
        public void write(byte[] part, Consumer<Boolean> onEnd) {
            if (failsSends) {
                onEnd.accept(false);
            } else if (consumesOutput) {
                consume(part, onEnd);
            } else {
                blockedWrites.add(() -> consume(part, onEnd));
            }
        }

        private void consume(byte[] part, Consumer<Boolean> onEnd) {
            frameReader.feed(part, part.length);
            List<Frame> frames = new ArrayList<>();
            for (Frame frame = frameReader.next(); frame != null; frame = frameReader.next()) {
                frames.add(frame);
            }
            writes.add(frames);
            onEnd.accept(true);
        }

        @Override
        public long waitedMillis() {
            return waitedMillis;
        }

        @Override
        public void setReading(boolean enabled) {
            isReading = enabled;
        }

        @Override
        public void end() {
            ended = true;
        }

        @Override
        public void close() {
            closed = true;
            executor.execute(session::onClosed);
        }
    }

    static Frame.Request get(int id) {
        return new Frame.Request(id, "GET", "/v1/kv/b/k" + id, new Fields(), new byte[0]);
    }

    void completeRead(int readIndex, ReadResult result) {
        executor.execute(() -> readCallbacks.get(readIndex).accept(result));
    }

    void settle() {
        run(1);
    }

    void run(long millis) {
        loop.runFor(Duration.ofMillis(millis));
    }

    @Override
    @SuppressWarnings("unchecked") // the request is a read, so R is ReadResult
    public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
        if (request instanceof ReadRequest) {
            readCallbacks.add((Consumer<ReadResult>) onResult);
        } else {
            writtenKeys.add(request.key());
        }
    }

    @Override
    public void list(ListRequest request, Consumer<ListResult> onResult) {
        listCount++;
    }

    @Override
    public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        throw new UnsupportedOperationException("no test explains");
    }
}
