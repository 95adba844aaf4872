package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.traces.OpenSpan;
import io.gramme.node.base.traces.Span;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How the spans of several complete nodes form a trace. */
@Tag("full")
class TraceSimTest {
    private static final String CALLER_TRACEPARENT = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    /** By node. */
    private final TreeMap<String, List<Span>> spans = new TreeMap<>();

    private final List<Process> nodes = new ArrayList<>();
    private SimCluster cluster;

    private void start(FeatureLevel lastNodeLevel) throws Exception {
        cluster = new SimCluster(4711);
        for (int i = 1; i <= 3; i++) {
            Spec spec = new Spec("n" + i, 6972 + 100 * i, List.of(7072, 7172, 7272))
                    .with("cluster.secret", "the secret of all")
                    .with("replication.n", "2")
                    .with("traces.exporter", "otlp")
                    .with("traces.ratio", "0");
            spec.maxLevel = i == 3 ? lastNodeLevel : FeatureLevel.SUPPORTED;
            List<Span> nodeSpans = new ArrayList<>();
            spans.put(spec.name, nodeSpans);
            spec.spans = nodeSpans::add;
            nodes.add(cluster.start(spec));
        }
        cluster.runUntil(
                "all nodes are serving",
                () -> nodes.stream()
                        .allMatch(node -> node.node.isReady()
                                && node.node.views(0).current().mayCoordinate()));
        cluster.run(Duration.ofSeconds(5));
    }

    /** Puts a key whose two owners do not include n3. */
    private void put(Process coordinator, String traceparent) {
        Ring ring = coordinator.knownRing();
        Key key = IntStream.range(0, 1_000)
                .mapToObj(i -> Key.of("carts", "k" + i))
                .filter(candidate -> !ring.current(ring.partition(candidate)).contains(index(ring, "n3")))
                .findFirst()
                .orElseThrow();
        List<WriteResult> results = new ArrayList<>();
        coordinator.node.control().execute(() -> {
            long nowNanos = coordinator.clock.monotonicNanos();
            OpenSpan span = coordinator.node.shards.get(0).tracer().startSpan(traceparent, null);
            Content content = Content.value(ValueBytes.of("v"), "", coordinator.clock.wallMillis());
            WriteRequest request = new WriteRequest(
                    key,
                    Mutation.of(content, false),
                    null,
                    null,
                    WriteRequest.Options.DEFAULT,
                    "r",
                    new RequestTimeline(nowNanos, nowNanos, span),
                    Deadline.after(2_000));
            coordinator.node.coordinator(0).execute(request, results::add);
        });
        cluster.run(Duration.ofSeconds(1));
        assertThat(results).singleElement().isInstanceOf(WriteResult.Written.class);
    }

    private static int index(Ring ring, String name) {
        return ring.members().byName(name).orElseThrow().index();
    }

    private Span span(String node, String name) {
        List<Span> found = spans.get(node).stream()
                .filter(span -> span.name().equals(name))
                .toList();
        assertThat(found).as(name + " of " + node + " among " + spanNames(node)).hasSize(1);
        return found.get(0);
    }

    private List<String> spanNames(String node) {
        return spans.get(node).stream().map(Span::name).sorted().collect(Collectors.toList());
    }

    private static void assertWithin(Span child, Span parent) {
        assertThat(child.parentId()).isEqualTo(parent.context().spanId());
        assertThat(child.context().traceId()).isEqualTo(parent.context().traceId());
        assertThat(child.startNanos()).isGreaterThanOrEqualTo(parent.startNanos());
        assertThat(child.endNanos()).isLessThanOrEqualTo(parent.endNanos());
    }

    @Test
    void aReplicaAddsItsSpanToTheCoordinatorsTrace() throws Exception {
        start(FeatureLevel.SUPPORTED);
        put(nodes.get(0), CALLER_TRACEPARENT);
        assertThat(spanNames("n1")).containsExactly("fsync", "write n1", "write n2");
        assertThat(spanNames("n2")).containsExactly("fsync", "write");
        assertThat(spanNames("n3")).isEmpty();
        assertWithin(span("n1", "fsync"), span("n1", "write n1"));
        assertWithin(span("n2", "write"), span("n1", "write n2"));
        assertWithin(span("n2", "fsync"), span("n2", "write"));
        assertThat(span("n1", "write n2").kind()).isEqualTo(Span.Kind.CLIENT);
        assertThat(span("n2", "write").kind()).isEqualTo(Span.Kind.SERVER);
        assertThat(span("n2", "write").context().traceId()).isEqualTo("4bf92f3577b34da6a3ce929d0e0e4736");
    }

    @Test
    void aForwardedWritePropagatesItsTrace() throws Exception {
        start(FeatureLevel.SUPPORTED);
        put(nodes.get(2), CALLER_TRACEPARENT);
        Span forwarded = Objects.requireNonNull(spans.get("n3").get(0));
        assertThat(forwarded.name()).startsWith("forward n");
        String coordinator = forwarded.name().substring("forward ".length());
        String replica = coordinator.equals("n1") ? "n2" : "n1";
        assertWithin(span(coordinator, "put carts"), forwarded);
        assertWithin(span(coordinator, "write " + coordinator), span(coordinator, "put carts"));
        assertWithin(span(replica, "write"), span(coordinator, "write " + replica));
    }

    /** A node that does not know the message would refuse it. */
    @Test
    void propagatesNoTraceWhileOneNodeIsAtThePreviousLevel() throws Exception {
        start(FeatureLevel.SUPPORTED.atMost(FeatureLevel.TRACING - 1));
        put(nodes.get(0), CALLER_TRACEPARENT);
        assertThat(spanNames("n1")).containsExactly("fsync", "write n1", "write n2");
        assertThat(spanNames("n2")).isEmpty();
    }

    @Test
    void anUnsampledRequestIsNotTraced() throws Exception {
        start(FeatureLevel.SUPPORTED);
        put(nodes.get(0), CALLER_TRACEPARENT.replaceFirst("1$", "0"));
        put(nodes.get(0), null);
        assertThat(spans.values()).allMatch(List::isEmpty);
    }
}
