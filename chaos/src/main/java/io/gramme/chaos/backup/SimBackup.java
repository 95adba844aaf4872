package io.gramme.chaos.backup;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Entry;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The backup of a simulated cluster: its store and its agents. */
final class SimBackup {
    /** The key and the nonces are not seeded. They change the bytes of the objects, but not their sizes. */
    private static final BackupKey KEY = BackupKey.generate();

    final Cluster cluster;
    final AgentSettings settings;
    final AgentTap tap;
    final Consumer<CoverageEvent> coverage;
    final SimStore store;
    final Repository repository;
    final Catalog catalog;

    private final Randomness random;
    private final List<AgentProcess> agents = new ArrayList<>();

    /** Creates an empty backup of the ring's cluster, without an agent. */
    SimBackup(Cluster cluster, Ring ring, AgentSettings settings, AgentTap tap, Consumer<CoverageEvent> coverage) {
        this.cluster = cluster;
        this.settings = settings;
        this.tap = tap;
        this.coverage = coverage;
        this.random = cluster.simulation().fork("backup");
        this.store = new SimStore(cluster.simulation().loop(), random.fork("store"), coverage);
        try {
            this.repository = Repository.create(
                    store, KEY, Runnable::run, ring.shape().cluster().toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        this.catalog = new Catalog(repository);
    }

    AgentProcess startAgent() {
        AgentProcess agent = new AgentProcess(this, random.fork("agent " + agents.size()));
        agents.add(agent);
        return agent;
    }

    /** The agents that have not been killed. */
    List<AgentProcess> agents() {
        return agents.stream().filter(agent -> !agent.isKilled()).toList();
    }

    /** Returns each key's last entry. */
    Map<Key, Entry> read(RestorePoint point) throws IOException {
        Map<Key, Entry> entries = new LinkedHashMap<>();
        point.read(repository, null, entry -> entries.put(keyOf(entry.key()), entry), bytes -> {});
        return entries;
    }

    static Key keyOf(KeyId id) {
        Key key = Key.of(id.bucket(), id.key());
        byte[] sort = id.sort();
        return id.strong() ? key.strong() : sort == null ? key : key.item(sort);
    }

    /** The true time. */
    long nowMillis() {
        return cluster.simulation().loop().nowNanos() / 1_000_000;
    }

    void after(long millis, Runnable task) {
        cluster.simulation().loop().schedule(millis * 1_000_000, "backup", task);
    }
}
