package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.sim.DiskLatency;
import io.gramme.node.cluster.topology.Brake;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.topology.ReplacementStatus.Outage;
import io.gramme.node.cluster.topology.ReplacementStatus.Stage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster with spares. Members are addressed by their node indices, so member 0 is the first proposer.
 * Spares get the numbers that follow.
 */
final class SpareFixture {
    static final Duration DELAY = Duration.ofSeconds(30);

    /** Long enough to detect a failure and to replace the member. */
    static final Duration AMPLE = DELAY.multipliedBy(2);

    static final List<Key> KEYS = LostNodesFixture.KEYS.subList(0, 32);

    private static final long PAUSE_DELAY_NANOS = 100_000;

    final SimCluster cluster = new SimCluster(1);
    private final Map<Integer, Process> nodes = new TreeMap<>();
    private final List<Integer> seedPorts;
    private Predicate<Message> pausesAt = message -> false;

    /** @param zones one letter for each member */
    SpareFixture(String zones) {
        this(zones, spec -> {});
    }

    SpareFixture(String zones, Consumer<Spec> configure) {
        seedPorts =
                IntStream.range(0, zones.length()).mapToObj(SpareFixture::port).toList();
        for (int i = 0; i < zones.length(); i++) {
            Spec spec = spec(i).with("node.zone", zones.substring(i, i + 1));
            configure.accept(spec);
            start(spec);
        }
        RingChangeFixture.awaitServing(cluster, cluster.alive());
        cluster.alive().forEach(process -> nodes.put(RingChangeFixture.index(process), process));
    }

    private static int port(int number) {
        return 7072 + 100 * number;
    }

    private Spec spec(int number) {
        Spec spec = new Spec("n" + (number + 1), port(number), seedPorts);
        spec.codec = () -> new InterceptedCodec(message -> {
            if (pausesAt.test(message) && spec.equals(node(0).spec)) {
                pausesAt = later -> false;
                cluster.loop.schedule(PAUSE_DELAY_NANOS, "pause", node(0)::pause);
            }
            return message;
        });
        return spec;
    }

    /** Pauses member 0 just after it has sent the next such message, before any reply can arrive. */
    void pauseProposerAt(Predicate<Message> condition) {
        pausesAt = condition;
    }

    private Process start(Spec spec) {
        try {
            return cluster.start(spec);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    int addSpare(String zone) {
        return addSpare(spec -> spec.with("node.zone", zone));
    }

    int addSpare(Consumer<Spec> configure) {
        int number = nodes.size();
        Spec spec = spec(number).with("node.replaceAfter", DELAY.toSeconds() + "s");
        configure.accept(spec);
        nodes.put(number, start(spec));
        await("the spare has the ring", () -> node(number).ring() != null);
        run(Duration.ofSeconds(3));
        return number;
    }

    Process node(int number) {
        return nodes.get(number);
    }

    String name(int number) {
        return node(number).spec.name;
    }

    String zone(int number) {
        return node(number).spec.flags.get("node.zone");
    }

    List<PeerAddress> addresses(int... numbers) {
        return IntStream.of(numbers)
                .mapToObj(number -> node(number).spec.address)
                .toList();
    }

    void kill(int... numbers) {
        IntStream.of(numbers).forEach(number -> node(number).kill());
    }

    void freezeDisk(int number) {
        node(number).spec.files.setLatency(new SlowDisk(cluster.loop, DiskLatency.Access.FORCE, Duration.ofHours(1)));
    }

    /** Starts stopped nodes on their disks. */
    void restart(int... numbers) {
        IntStream.of(numbers).forEach(number -> nodes.put(number, start(node(number).spec)));
    }

    void run(Duration duration) {
        cluster.run(duration);
        assertThat(cluster.processes)
                .allSatisfy(process -> assertThat(process.fatalFaults).isEmpty());
    }

    void await(String description, BooleanSupplier condition) {
        assertThat(cluster.loop.runUntil(Duration.ofMinutes(3), Duration.ofMillis(20), condition))
                .as(() -> description + ": " + outage(0))
                .isTrue();
    }

    @Nullable
    Outage outage(int observer) {
        return node(observer).node.rebalancer().replacement().outage();
    }

    void awaitStage(int observer, Stage stage) {
        await(stage.name(), () -> outage(observer) != null && outage(observer).stage() == stage);
    }

    void awaitBrake(int observer, Brake.Kind kind) {
        await(kind.name(), () -> outage(observer) != null && outage(observer).brake() == kind);
    }

    /** The newest ring of any running node. */
    Ring ring() {
        return cluster.alive().stream()
                .map(Process::ring)
                .filter(ring -> ring != null)
                .max((one, other) -> one.epoch().compareTo(other.epoch()))
                .orElseThrow();
    }

    boolean hasJoined(int number) {
        return ring().members()
                .byId(node(number).node.membership().self())
                .filter(Member::isActive)
                .isPresent();
    }

    /** The number of nodes that any plan has ever added. */
    int joinedCount() {
        return ring().members().nextIndex() - seedPorts.size();
    }

    void awaitReplaced(int member) {
        await("the member has departed", () -> ring().member(member) == null);
        assertThat(ring().ownership().movingCount()).isZero();
    }

    /** Runs past the delay, and checks that the brake has prevented every replacement. */
    void assertHeldBy(int observer, Brake.Kind kind) {
        run(AMPLE);
        assertThat(joinedCount()).isZero();
        assertThat(outage(observer).brake()).as(outage(observer).text()).isEqualTo(kind);
        assertThat(outage(observer).overdue()).isTrue();
    }

    PlanResult call(int number, BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        Node node = node(number).node;
        node.control().execute(() -> command.accept(node.rebalancer().plans(), results::add));
        await("a response", () -> !results.isEmpty());
        return results.get(0);
    }

    String stage(int number, PlanEdit edit) {
        PlanResult result = call(number, (plans, onResult) -> plans.stage(edit, Deadline.NONE, onResult));
        assertThat(result).isInstanceOf(PlanResult.Staged.class);
        return ((PlanResult.Staged) result).plan().etag();
    }

    PlanResult commit(int number, PlanEdit edit) {
        String etag = stage(number, edit);
        return call(number, (plans, onResult) -> plans.commit(etag, false, Deadline.NONE, onResult));
    }

    void write(int number, List<Key> keys) {
        for (Key key : keys) {
            assertThat(RingChangeFixture.put(cluster, node(number), key, "v", 2))
                    .isInstanceOf(WriteResult.Written.class);
        }
    }

    /** Adds one to a strong counter, and returns the sum. */
    long increment(int number) {
        List<StrongResult> results = new ArrayList<>();
        Node node = node(number).node;
        StrongRequest add = new StrongRequest(
                KEYS.get(0).strong(),
                StrongCommand.add(1, 0),
                StrongRequest.Attempt.NO_RETRY,
                "add",
                new RequestTimeline(),
                Deadline.after(10_000));
        node.control().execute(() -> node.coordinator(0).execute(add, results::add));
        await("a response", () -> !results.isEmpty());
        assertThat(results.get(0)).isInstanceOf(StrongResult.Applied.class);
        return ((StrongResult.Applied) results.get(0)).sumOrToken();
    }

    void assertFound(int number, List<Key> keys) {
        for (Key key : keys) {
            assertThat(RingChangeFixture.get(cluster, node(number), key, null)).isInstanceOf(ReadResult.Found.class);
        }
    }

    List<String> auditLines(int number) {
        List<List<String>> results = new ArrayList<>();
        node(number).node.audit().read(line -> true, 100, results::add);
        await("the audit log", () -> !results.isEmpty());
        return results.get(0);
    }
}
