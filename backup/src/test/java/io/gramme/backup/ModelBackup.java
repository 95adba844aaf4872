package io.gramme.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A model cluster under random writes, its store and its agents, on virtual time. */
final class ModelBackup {
    static final BackupKey KEY = BackupKey.generate();
    static final long STEP_MILLIS = 250;
    static final AgentSettings DEFAULTS = AgentSettings.keeping(AgentSettings.FOREVER);

    private static final ObjectMapper JSON = new ObjectMapper();

    final ModelCluster cluster = new ModelCluster();
    final MemoryStore store = new MemoryStore();
    final List<ModelAgent> agents = new ArrayList<>();
    final Random random;
    final Repository repository;
    final Catalog catalog;
    boolean writing = true;

    ModelBackup(long seed) throws IOException {
        random = new Random(seed);
        repository = Repository.create(store, KEY, Runnable::run, cluster.id);
        catalog = new Catalog(repository);
        for (int i = 0; i < 12; i++) {
            cluster.write((i % 2 == 0 ? "cart/k" : "user/k") + i, "first");
        }
    }

    /** Settings with a new generation at a fixed age. */
    static AgentSettings generationsOf(long seconds, long keepSeconds) {
        return new AgentSettings(keepSeconds * 1_000, 10_000, 30_000, seconds * 1_000, seconds * 1_000, 60_000, 400);
    }

    ModelAgent start(AgentSettings settings) {
        ModelAgent agent = new ModelAgent(cluster, repository, settings, random);
        agents.add(agent);
        return agent;
    }

    void run(long seconds) {
        for (long step = 0; step < seconds * 1_000 / STEP_MILLIS; step++) {
            cluster.millis += STEP_MILLIS;
            if (writing && random.nextInt(4) == 0) {
                int key = random.nextInt(16);
                cluster.write(
                        (key % 2 == 0 ? "cart/k" : "user/k") + key,
                        random.nextInt(4) == 0 ? null : "v" + cluster.writes.size());
            }
            agents.forEach(agent -> agent.step(STEP_MILLIS));
        }
    }

    List<String> generations() throws IOException {
        return List.copyOf(repository.generations());
    }

    static Map<String, String> read(Repository repository, RestorePoint point, String bucket) throws IOException {
        Map<String, String> state = new TreeMap<>();
        point.read(
                repository,
                bucket == null ? null : bucket.getBytes(UTF_8),
                entry -> {
                    String value =
                            JSON.readTree(entry.line()).at("/siblings/0/text").textValue();
                    String name = new String(entry.key().bucket(), UTF_8) + "/"
                            + new String(entry.key().key(), UTF_8);
                    state.compute(name, (unused, old) -> value);
                },
                bytes -> {});
        return state;
    }

    /** Each key must have a state that it had between the completeness time and the point's time. */
    void assertGuarantee(Repository from, RestorePoint point) throws IOException {
        Map<String, String> restored = read(from, point, null);
        Map<String, String> complete = cluster.stateAt(point.completeMillis());
        Set<String> names = new TreeSet<>(restored.keySet());
        names.addAll(complete.keySet());
        for (String name : names) {
            Set<String> allowed = new HashSet<>();
            allowed.add(complete.get(name));
            cluster.writes.stream()
                    .filter(write -> write.name().equals(name))
                    .filter(write -> write.millis() > point.completeMillis() && write.millis() <= point.atMillis())
                    .forEach(write -> allowed.add(write.value()));
            assertThat(allowed).as("%s at %d", name, point.atMillis()).contains(restored.get(name));
        }
    }

    void assertRestores(long atMillis) throws IOException {
        RestorePoint point = catalog.at(atMillis, false);
        assertThat(point.atMillis() - point.completeMillis()).isBetween(0L, 60_000L);
        assertGuarantee(repository, point);
    }

    /** Restores both ends and a random time of each range that some reports have advertised. */
    void assertAdvertisedTimesRestore(List<JsonNode> reports) throws IOException {
        Set<Long> times = new TreeSet<>();
        for (JsonNode report : reports) {
            for (JsonNode range : report.path("ranges")) {
                long from = range.get("from").asLong();
                long until = range.get("until").asLong();
                times.addAll(List.of(from, until, random.nextLong(from, until + 1)));
            }
        }
        assertThat(times).isNotEmpty();
        for (long time : times) {
            assertRestores(time);
        }
    }

    void assertUpToDate() throws IOException {
        RestorePoint latest = catalog.latest();
        assertThat(cluster.millis - latest.completeMillis()).isBetween(0L, 13_000L);
        assertGuarantee(repository, latest);
    }
}
