package io.gramme.chaos.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.backup.format.Entry;
import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.app.BackupWiring;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.StrongCommand;
import io.gramme.node.replication.coordinator.StrongRequest;
import io.gramme.node.replication.coordinator.StrongResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** A simulated cluster with strong keys, its backup, and the values that it should have. */
final class BackupFixture {
    private static final BootstrappedDisks DISKS = new BootstrappedDisks();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    /** The usual intervals, with objects so small that a store that hangs stops the feed. */
    private static final AgentSettings SETTINGS =
            new AgentSettings(AgentSettings.FOREVER, 10_000, 30_000, DAY_MILLIS, DAY_MILLIS, DAY_MILLIS, 256);

    final Cluster cluster;
    final SimBackup backup;
    final Map<Key, String> values = new HashMap<>();

    /** The machine that clients and operators use. */
    int machine;

    /** The values at a time that the backup covers. */
    record Moment(long millis, Map<Key, String> values) {}

    BackupFixture(ClusterShape shape) throws IOException {
        cluster = Cluster.serving(new Simulation(1, Trace.hashOnly()), shape, DISKS);
        cluster.run(Duration.ofSeconds(3));
        assertThat(operate((service, callback) -> service.enableStrongKeys(Deadline.NONE, callback)))
                .isInstanceOf(PlanResult.Decided.class);
        cluster.run(Duration.ofSeconds(3));
        AgentTap failOnProblem = text -> {
            throw new AssertionError(text);
        };
        backup = new SimBackup(cluster, ring(), SETTINGS, failOnProblem, event -> {});
    }

    RunningNode node() {
        return cluster.node(machine);
    }

    Ring ring() {
        return node().ring();
    }

    /** Returns plain keys, items and strong keys in turn. */
    static Key key(int number) {
        Key key = Key.of("b", "k" + number);
        return number % 3 == 0 ? key : number % 3 == 1 ? key.item("i") : key.strong();
    }

    void putAll(int from, int to, String value) {
        for (int number = from; number < to; number++) {
            put(key(number), value);
        }
    }

    void put(Key key, String value) {
        Content content = Content.value(ValueBytes.of(value), "text/plain", node().wallMillis());
        if (key.isStrong()) {
            apply(key, StrongCommand.put(content, 0));
        } else {
            write(key, content);
        }
        values.put(key, value);
    }

    void delete(Key key) {
        if (key.isStrong()) {
            apply(key, StrongCommand.DELETE);
        } else {
            write(key, Content.deletion(node().wallMillis()));
        }
        values.remove(key);
    }

    private void write(Key key, Content content) {
        CausalContext context = cluster.await(cluster.read(machine, key)) instanceof ReadResult.Found found
                ? found.view().context()
                : null;
        WriteRequest request = new WriteRequest(
                key,
                Mutation.of(content, false),
                context,
                null,
                WriteRequest.Options.DEFAULT,
                "write",
                Deadline.after(Cluster.BUDGET_MILLIS));
        assertThat(cluster.await(node().write(request, result -> {}))).isInstanceOf(WriteResult.Written.class);
    }

    StrongResult.Applied apply(Key key, StrongCommand command) {
        StrongRequest request = new StrongRequest(
                key, command, StrongRequest.Attempt.NO_RETRY, "strong", new RequestTimeline(), Deadline.after(10_000));
        StrongResult result = cluster.await(node().executeStrong(request, unused -> {}));
        assertThat(result).isInstanceOf(StrongResult.Applied.class);
        return (StrongResult.Applied) result;
    }

    PlanResult operate(BiConsumer<PlanService, Consumer<PlanResult>> command) {
        List<PlanResult> results = new ArrayList<>();
        PlanService plans = node().node().rebalancer().plans();
        node().loops().get(0).execute(() -> command.accept(plans, results::add));
        await("the command has ended", () -> !results.isEmpty());
        return results.get(0);
    }

    void commit(PlanEdit edit) {
        PlanResult staged = operate((plans, onResult) -> plans.stage(edit, Deadline.NONE, onResult));
        assertThat(staged).isInstanceOf(PlanResult.Staged.class);
        String etag = ((PlanResult.Staged) staged).plan().etag();
        assertThat(operate((plans, onResult) -> plans.commit(etag, true, Deadline.NONE, onResult)))
                .isInstanceOf(PlanResult.Decided.class);
    }

    void await(String description, BooleanSupplier condition) {
        assertThat(cluster.simulation().loop().runUntil(Duration.ofMinutes(5), Duration.ofMillis(200), condition))
                .as(() -> description + "; " + backup.agents())
                .isTrue();
    }

    /** Waits until the backup covers the present values, and returns a time at which it has them. */
    Moment awaitBackedUp() {
        long millis = node().wallMillis();
        await("the backup has caught up", () -> completeMillis() > millis);
        return new Moment(latest().atMillis(), new HashMap<>(values));
    }

    private long completeMillis() {
        RestorePoint point = latest();
        return point == null ? 0 : point.completeMillis();
    }

    /** Returns {@code null} before the first copy is complete. */
    RestorePoint latest() {
        try {
            return backup.catalog.latest();
        } catch (BackupException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertRestores(Moment moment) throws IOException {
        Map<Key, String> restored = new HashMap<>();
        for (Map.Entry<Key, Entry> entry :
                backup.read(backup.catalog.at(moment.millis, false)).entrySet()) {
            if (entry.getValue().kind() == Entry.Kind.VALUE) {
                JsonNode line = JSON.readTree(new String(entry.getValue().line(), UTF_8));
                restored.put(entry.getKey(), String.join(",", line.findValuesAsText("text")));
            }
        }
        assertThat(restored).isEqualTo(moment.values);
    }

    int generations() throws IOException {
        return backup.repository.generations().size();
    }

    /** The status that a node reports, from which it derives the alert. */
    JsonNode status(RunningNode node) {
        return BackupWiring.documents(node.node()).status();
    }
}
