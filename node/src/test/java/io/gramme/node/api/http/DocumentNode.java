package io.gramme.node.api.http;

import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.DocumentEntry;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Changes and inspects the documents of one bucket on one node of a {@link SimHttpCluster} cluster, across its
 * restarts. JSON is written with single quotes. A target is a key or {@code key/sort}, with an optional query.
 */
public record DocumentNode(SimHttpCluster cluster, int node) {
    private static final String BUCKET = "posts";

    public void createMergeBucket() {
        client().withMergeBucket();
    }

    /** @param headers names and values, alternating */
    public void patch(String target, String operations, String... headers) {
        client().patch(204, path(target), operations, headers);
    }

    void put(String target, String json) {
        client().http()
                .expect(
                        204,
                        "PUT " + path(target) + " " + DocumentClient.json(json),
                        "Content-Type",
                        "application/json");
    }

    public void delete(String key) {
        client().http().expect(204, "DELETE " + path(key) + "?force=true");
    }

    /** Returns the document or the problem type. Waits while the node responds with 503, as it does after a restore. */
    public String read(String target) {
        Response response = cluster.await(
                target + " is served", () -> cluster.data(node).get(path(target)), attempt -> attempt.status() != 503);
        return response.status() == 200 ? response.text().replace('"', '\'') : response.problemType();
    }

    public void restart() {
        cluster.nodes().stop(node);
        cluster.startNodes(node);
    }

    /** Increments a counter once per process, so that each increment leaves a share. */
    public void incrementAcrossRestarts(String key, int count) {
        for (int i = 0; i < count; i++) {
            restart();
            patch(key, "{'inc':{'':1}}");
        }
    }

    public void awaitFolding(String key) {
        for (int minutes = 0; !isFolded(key); minutes++) {
            if (minutes == 30) {
                throw new AssertionError(key + " was not folded: " + entries(key));
            }
            cluster.run(Duration.ofMinutes(1));
        }
    }

    /** Whether this node's copy has a share that combines several. */
    public boolean isFolded(String key) {
        return entries(key).stream().anyMatch(entry -> entry.revision() > DocumentEntry.Share.CLOSED);
    }

    /** Returns the entries of this node's copy. */
    public List<DocumentEntry> entries(String key) {
        return records().lookup(KeySpace.LIVE, Key.of(BUCKET, key)) instanceof RecordStore.Present present
                ? present.stored().record().siblings().stream()
                        .map(Sibling::entry)
                        .filter(Objects::nonNull)
                        .toList()
                : List.of();
    }

    /** Adds enough actors to the version vector of this node's copy for a purge round to trim it. */
    void padVersionVector(String key) {
        CausalContext actors = CausalContext.EMPTY;
        for (long actor = 1; actor <= Header.MAX_UNTRIMMED_ENTRIES; actor++) {
            actors = actors.with(new Dot(actor, 1), 0);
        }
        KeyRecord history = new KeyRecord(actors, List.of(), SiblingsMode.KEEP, List.of());
        records().reinstate(ChangeCause.PURGE, Key.of(BUCKET, key), history);
    }

    private RecordStore records() {
        return Objects.requireNonNull(cluster.node(node).records(0));
    }

    private DocumentClient client() {
        return DocumentClient.of(cluster, node);
    }

    private static String path(String target) {
        return (target.contains("/") ? "/v1/items/" : "/v1/kv/") + BUCKET + "/" + target;
    }
}
