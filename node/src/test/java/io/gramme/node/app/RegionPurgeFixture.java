package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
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

/**
 * A {@link RegionFixture} that purges after a minute, with its keys in the bucket {@code b} and on the nodes' disks.
 */
public final class RegionPurgeFixture {
    public static final Duration ROUND_TRIP = Duration.ofMillis(200);
    /** Longer than it takes every owner to attempt the purge of a record. */
    public static final Duration PURGE_WAIT = Duration.ofMinutes(3);

    public final RegionFixture regionFixture;

    /** @param settings names and values, alternating */
    public RegionPurgeFixture(String layout, String... settings) {
        Map<String, String> allSettings = new HashMap<>(
                Map.of("replication.partitions", "16", "repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"));
        for (int i = 0; i < settings.length; i += 2) {
            allSettings.put(settings[i], settings[i + 1]);
        }
        regionFixture = RegionFixture.bootstrap(layout, ROUND_TRIP, allSettings);
    }

    public static Key key(String name) {
        return Key.of("b", name);
    }

    public void configureBucket(String siblings) {
        assertSuccess(regionFixture.http.data(0).send("PUT", "/v1/buckets/b", "{\"siblings\":\"" + siblings + "\"}"));
        regionFixture.run(Duration.ofSeconds(5));
    }

    public static Response assertSuccess(Response response) {
        assertThat(response.status()).as("%s", response.text()).isBetween(200, 204);
        return response;
    }

    public void put(int node, String name, String value) {
        assertSuccess(regionFixture.http.data(node).send("PUT", "/v1/kv/b/" + name, value));
    }

    public void delete(int node, String name) {
        assertSuccess(regionFixture.http.data(node).send("DELETE", "/v1/kv/b/" + name + "?force=true", ""));
    }

    public Response get(int node, String name) {
        return regionFixture.http.data(node).get("/v1/kv/b/" + name);
    }

    public RecordStore records(int node) {
        return Objects.requireNonNull(regionFixture.node(node).records(0));
    }

    @Nullable
    public KeyRecord storedRecord(int node, String name) {
        return records(node).lookup(KeySpace.LIVE, key(name)) instanceof RecordStore.Present present
                ? present.stored().record()
                : null;
    }

    /** Returns those of the nodes that store a record of the key, even a tombstone. */
    public List<Integer> nodesStoring(String name, int... nodes) {
        return IntStream.of(nodes)
                .filter(node -> storedRecord(node, name) != null)
                .boxed()
                .toList();
    }

    /** Returns those of the nodes whose purge ledgers list the key. */
    public List<Integer> nodesWithLedgerEntry(String name, int... nodes) {
        return IntStream.of(nodes)
                .filter(node ->
                        records(node).storage().header(KeySpace.LEDGER, key(name)) instanceof Storage.HeaderFound)
                .boxed()
                .toList();
    }

    /** Deletes a key and runs until its only trace is in the purge horizons. */
    void deleteAndAwaitLedgerExpiry(String name, int... nodes) {
        delete(0, name);
        runUntil(
                "no trace is left",
                () -> nodesStoring(name, nodes).isEmpty()
                        && nodesWithLedgerEntry(name, nodes).isEmpty());
    }

    /** Starts three nodes and commits a plan that adds them as a region. */
    public void addRegion(String name) {
        List<Edit> edits = new ArrayList<>(List.of(new Edit.AddRegion(name, 3)));
        for (int i = 0; i < 3; i++) {
            edits.add(new Edit.Join(regionFixture.joiningNode(regionFixture.startNode(name))));
        }
        regionFixture.commit(0, edits.toArray(Edit[]::new));
    }

    public void awaitAllRegionsServing() {
        runUntil(
                "all regions serve",
                () -> regionFixture.cluster.alive().stream()
                        .allMatch(process -> process.knownRing().regions().isMultiRegion()
                                && process.knownRing().regions().all().stream().allMatch(Region::isServing)));
    }

    public PeerOutcome request(int from, int to, Request request) {
        List<PeerOutcome> outcomes = new ArrayList<>();
        Node node = regionFixture.node(from);
        node.control()
                .execute(() -> node.transport(0)
                        .request(regionFixture.node(to).membership().self(), request, 2_000, outcomes::add));
        regionFixture.runUntil("an outcome", () -> !outcomes.isEmpty());
        return outcomes.get(0);
    }

    /** Runs until the condition holds, for at most ten minutes of virtual time. */
    public void runUntil(String description, BooleanSupplier condition) {
        boolean reached =
                regionFixture.cluster.loop.runUntil(Duration.ofMinutes(10), Duration.ofMillis(100), condition);
        regionFixture.run(Duration.ZERO);
        assertThat(reached).as(description).isTrue();
    }
}
