package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.transport.Outcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import io.gramme.ring.Region;
import io.gramme.ring.plan.Edit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link RegionScene} that purges after a minute, with its keys in the bucket {@code b} and on the nodes' disks. */
final class RegionKeys {
    static final Duration ROUND_TRIP = Duration.ofMillis(200);
    /** Longer than every owner's turn to purge a record. */
    static final Duration PURGE = Duration.ofMinutes(3);

    final RegionScene scene;

    /** @param settings names and values, alternating */
    RegionKeys(String layout, String... settings) {
        Map<String, String> all = new HashMap<>(
                Map.of("replication.partitions", "16", "repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"));
        for (int i = 0; i < settings.length; i += 2) {
            all.put(settings[i], settings[i + 1]);
        }
        scene = RegionScene.bootstrap(layout, ROUND_TRIP, all);
    }

    static Key key(String name) {
        return Key.of("b", name);
    }

    void configureBucket(String siblings) {
        succeeds(scene.http.data(0).send("PUT", "/v1/buckets/b", "{\"siblings\":\"" + siblings + "\"}"));
        scene.run(Duration.ofSeconds(5));
    }

    static Response succeeds(Response response) {
        assertThat(response.status()).as("%s", response.text()).isBetween(200, 204);
        return response;
    }

    void put(int node, String name, String value) {
        succeeds(scene.http.data(node).send("PUT", "/v1/kv/b/" + name, value));
    }

    void delete(int node, String name) {
        succeeds(scene.http.data(node).send("DELETE", "/v1/kv/b/" + name + "?force=true", ""));
    }

    Response get(int node, String name) {
        return scene.http.data(node).get("/v1/kv/b/" + name);
    }

    RecordStore records(int node) {
        return Objects.requireNonNull(scene.node(node).records(0));
    }

    @Nullable
    KeyRecord storedRecord(int node, String name) {
        return records(node).lookup(Space.LIVE, key(name)) instanceof RecordStore.Held held
                ? held.stored().record()
                : null;
    }

    /** Returns those of the nodes that store a record of the key, even a tombstone. */
    List<Integer> holders(String name, int... nodes) {
        return IntStream.of(nodes)
                .filter(node -> storedRecord(node, name) != null)
                .boxed()
                .toList();
    }

    /** Returns those of the nodes whose purge ledgers list the key. */
    List<Integer> listing(String name, int... nodes) {
        return IntStream.of(nodes)
                .filter(node -> records(node).storage().header(Space.LEDGER, key(name)) instanceof Storage.HeaderFound)
                .boxed()
                .toList();
    }

    /** Deletes a key and runs until only the purge horizons remember it. */
    void deleteWithoutTrace(String name, int... nodes) {
        delete(0, name);
        until(
                "no trace is left",
                () -> holders(name, nodes).isEmpty() && listing(name, nodes).isEmpty());
    }

    /** Starts three nodes and commits a plan that adds them as a region. */
    void addRegion(String name) {
        List<Edit> edits = new ArrayList<>(List.of(new Edit.AddRegion(name, 3)));
        for (int i = 0; i < 3; i++) {
            edits.add(new Edit.Join(scene.joining(scene.start(name))));
        }
        scene.commit(0, edits.toArray(Edit[]::new));
    }

    void untilAllRegionsServe() {
        until(
                "all regions serve",
                () -> scene.cluster.alive().stream()
                        .allMatch(each -> each.knownRing().regions().isSeveral()
                                && each.knownRing().regions().all().stream().allMatch(Region::isServing)));
    }

    Outcome request(int from, int to, Request request) {
        List<Outcome> outcomes = new ArrayList<>();
        Node node = scene.node(from);
        node.control()
                .execute(() ->
                        node.transport(0).request(scene.node(to).membership().self(), request, 2_000, outcomes::add));
        scene.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    /** Runs until the condition holds, for at most ten minutes of virtual time. */
    void until(String description, BooleanSupplier condition) {
        boolean reached = scene.cluster.loop.runUntil(Duration.ofMinutes(10), Duration.ofMillis(100), condition);
        scene.run(Duration.ZERO);
        assertThat(reached).as(description).isTrue();
    }
}
