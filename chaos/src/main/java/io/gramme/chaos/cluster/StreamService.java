package io.gramme.chaos.cluster;

import io.gramme.node.api.http.audit.AuditTrail;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.DataApi;
import io.gramme.node.api.http.data.DataServices;
import io.gramme.node.api.http.data.IndexRoutes;
import io.gramme.node.api.http.data.ValueResponses;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.HttpSettings;
import io.gramme.node.api.http.exchange.RequestGate;
import io.gramme.node.api.http.stream.StreamClient;
import io.gramme.node.api.http.stream.StreamPort;
import io.gramme.node.api.http.stream.StreamSession;
import io.gramme.node.api.http.stream.Streams;
import io.gramme.node.app.LoopPorts;
import io.gramme.node.app.Node;
import io.gramme.node.app.NodePorts;
import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.KeyWait;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.store.causality.EncodedContexts;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Serves a node's data routes on its first event loop. The request tap observes the requests of client streams. */
final class StreamService {
    private static final int TIMEOUT_MILLIS = 2_000;

    private final RunningNode running;
    private final Streams streams;
    private final DataApi httpApi;

    StreamService(RunningNode running, NodePorts ports, Ring ring) {
        Node node = running.node();
        this.running = running;
        LoopPorts loop = ports.shards().get(0);
        DataApi api = dataApi(new ObservedCoordinator(node.coordinator(0)), ports, ring, "http");
        streams = new Streams(new Streams.Ports(api, node.views(0), loop.timers(), loop.loop()));
        httpApi = dataApi(node.coordinator(0), ports, ring, "plain http");
    }

    private DataApi dataApi(Coordinator coordinator, NodePorts ports, Ring ring, String name) {
        Node node = running.node();
        LoopPorts loop = ports.shards().get(0);
        List<byte[]> contextKeys = node.contextKeys(ring.shape().cluster());
        HttpSettings settings =
                new HttpSettings("sim", TIMEOUT_MILLIS, HttpSettings.VALUE_LIMIT_BYTES, "sim", List.of());
        DataServices services = new DataServices(
                coordinator,
                node.views(0),
                node.bucketViews(0),
                new ValueResponses(new EncodedContexts(contextKeys)),
                contextKeys,
                settings,
                ports.clock(),
                loop.timers(),
                new RequestGate(running.inspector().entry(0), settings),
                ports.randomness().fork(name),
                node.recentRequests(0),
                Tracer.OFF);
        DataApi api = new DataApi(
                services,
                new BucketRoutes(services, node.bucketEditor(0)),
                HttpMetrics.NONE,
                new AccessControl(node.tokens(0), services.settings(), ports.clock()),
                new AuditTrail(node.audit(), () -> "sim", ports.clock()));
        api.setIndexRoutes(new IndexRoutes(services, node.indexes(0), node.finds(0)));
        return api;
    }

    void serve(io.gramme.node.api.http.exchange.Call call) {
        httpApi.handle(call);
    }

    StreamSession open(StreamPort port) {
        return streams.open(new StreamClient(null, null, "client"), port);
    }

    private final class ObservedCoordinator implements Coordinator {
        private final Coordinator delegate;

        ObservedCoordinator(Coordinator delegate) {
            this.delegate = delegate;
        }

        @Override
        public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
            Consumer<Object> observer = running.observe(request);
            delegate.execute(request, result -> {
                observer.accept(result);
                onResult.accept(result);
            });
        }

        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            delegate.list(request, onResult);
        }

        @Override
        public @Nullable KeyWait openWait(Key key, Runnable onWake) {
            return delegate.openWait(key, onWake);
        }

        @Override
        public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
            delegate.explain(key, budgetMillis, onExplained);
        }
    }
}
