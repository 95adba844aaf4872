package io.gramme.chaos.backup;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupException;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.feed.FeedConsumers;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Key;
import io.gramme.ring.Ring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The backup of a swarm run, through all its phases. It causes no event in the simulation until it is started. */
public final class BackupTraffic {
    private static final int SAMPLE_MILLIS = 100;
    private static final int HEALED_SAMPLE_MILLIS = 500;
    private static final int SAMPLES_PER_CHECK = 20;
    private static final int FINAL_CHECKS = 6;
    private static final int MAX_AGENTS = 2;
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(3);

    /** The longest time that a write waits for its fsync with {@code sync: interval}. */
    private static final long MAX_SYNC_DELAY_MILLIS = 2_100;

    private final Cluster cluster;
    private final FeedConsumers.Observers observers;
    private final BackupOracle oracle;
    private final Randomness random;
    private @Nullable SimBackup backup;
    private boolean faultsStopped;
    private boolean stopped;

    /** A check that reads the store. */
    private interface Check {
        void run() throws IOException;
    }

    /** @param conditions returns the conditions for a region */
    public BackupTraffic(
            Cluster cluster, Function<String, FeedConsumers.Conditions> conditions, FeedConsumers.Observers observers) {
        this.cluster = cluster;
        this.observers = observers;
        this.oracle = new BackupOracle(cluster, conditions, observers);
        this.random = cluster.simulation().fork("backup checks");
    }

    /** Creates the backup, and starts one or two agents. */
    public void start(Randomness choices) {
        Ring ring = cluster.newestRing();
        if (ring != null) {
            SimBackup started = new SimBackup(cluster, ring, randomSettings(choices), oracle, observers.coverage());
            backup = started;
            for (int i = choices.nextInt(MAX_AGENTS); i >= 0; i--) {
                started.startAgent();
            }
            tick(started);
        }
    }

    public boolean isStarted() {
        return backup != null;
    }

    /** The intervals are so short that a run has many commits, takeovers and generations. */
    private static AgentSettings randomSettings(Randomness choices) {
        long commitMillis = 1_000L << choices.nextInt(3);
        long generationMillis = 8_000L << choices.nextInt(4);
        return new AgentSettings(
                choices.nextInt(4) == 0 ? AgentSettings.FOREVER : 2_000L << choices.nextInt(5),
                commitMillis,
                3 * commitMillis,
                generationMillis / 2,
                generationMillis,
                generationMillis,
                1L << (9 + choices.nextInt(10)));
    }

    private void tick(SimBackup running) {
        if (stopped) {
            return;
        }
        running.after(faultsStopped ? HEALED_SAMPLE_MILLIS : SAMPLE_MILLIS, () -> tick(running));
        oracle.sample();
        if (random.nextInt(SAMPLES_PER_CHECK) == 0) {
            oracle.confirmStates();
            check(() -> oracle.checkRandomTime(running, random));
        }
    }

    private void check(Check check) {
        try {
            if (observers.oracle().hasNoProblems()) {
                check.run();
            }
        } catch (IOException e) {
            oracle.onProblem("the backup cannot be restored: " + e.getMessage());
        }
    }

    /** Disturbs an agent or the store. An agent that ends is replaced, so that another one takes over. */
    public void injectFault(Randomness choices) {
        SimBackup running = backup;
        if (running == null) {
            return;
        }
        List<AgentProcess> agents = running.agents();
        AgentProcess active =
                agents.stream().filter(AgentProcess::isActive).findFirst().orElse(null);
        int millis = choices.nextInt(4 * (int) running.settings.takeoverMillis());
        int choice = choices.nextInt(8);
        if (choice < 2) {
            running.store.failFor(millis);
        } else if (choice == 2 || active == null) {
            running.store.hangFor(millis);
        } else if (choice < 6) {
            observers.coverage().accept(CoverageEvent.BACKUP_AGENT_PAUSED);
            active.pauseFor(millis);
        } else if (choice == 6) {
            active.kill();
        } else {
            active.stop();
        }
        if (choice > 2) {
            running.after(choices.nextInt(2_000), () -> startAgentBelow(running, MAX_AGENTS));
        }
    }

    private void startAgentBelow(SimBackup running, int count) {
        if (!stopped && running.agents().size() < count) {
            running.startAgent();
        }
    }

    public void stopFaults() {
        faultsStopped = true;
        if (backup != null) {
            backup.store.failFor(0);
            backup.store.hangFor(0);
            backup.agents().forEach(agent -> agent.pauseFor(0));
        }
    }

    /** Requires the backup to catch up and to equal the cluster, unless it has been stopped. No client may write. */
    public void compareWithStore() {
        SimBackup running = backup;
        Ring ring = cluster.newestRing();
        // A member that died before its upgrade keeps the cluster below the level that backups need.
        if (running == null || stopped || ring == null || !ring.level().allows(FeatureLevel.BACKUPS)) {
            return;
        }
        Map<Key, @Nullable KeyRecord> records = agreedRecords();
        if (awaitCaughtUp(running)) {
            Map<Key, @Nullable KeyRecord> after = agreedRecords();
            records.entrySet()
                    .removeIf(before -> !after.containsKey(before.getKey())
                            || !isSame(before.getValue(), after.get(before.getKey())));
            check(() -> oracle.compare(running, records));
        }
        check(() -> oracle.checkRanges(running));
        for (int i = 0; i < FINAL_CHECKS; i++) {
            check(() -> oracle.checkRandomTime(running, random));
        }
    }

    /** A time in the future comes from a clock that was wrong, and does not count. */
    private boolean awaitCaughtUp(SimBackup running) {
        long startMillis = running.nowMillis();
        while (observers.oracle().hasNoProblems()) {
            startAgentBelow(running, 1);
            cluster.run(Duration.ofMillis(running.settings.commitMillis()));
            long elapsedMillis = running.nowMillis() - startMillis;
            RestorePoint latest = latestOrNull(running);
            long wallMillis = cluster.running().stream()
                    .mapToLong(RunningNode::wallMillis)
                    .max()
                    .orElseThrow();
            if (latest != null
                    && latest.atMillis() <= wallMillis + 2_000
                    && wallMillis - latest.completeMillis() < elapsedMillis - MAX_SYNC_DELAY_MILLIS) {
                return true;
            } else if (elapsedMillis > CATCH_UP_TIMEOUT.toMillis()) {
                oracle.onProblem("the backup has not caught up with " + wallMillis + " in " + CATCH_UP_TIMEOUT + ": "
                        + (latest == null ? "no copy" : latest.completeMillis() + " at " + latest.atMillis()) + "; "
                        + running.agents());
            }
        }
        return false;
    }

    private static @Nullable RestorePoint latestOrNull(SimBackup running) {
        try {
            return running.catalog.latest();
        } catch (BackupException e) {
            return null;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The keys on whose records all running owners agree. */
    private Map<Key, @Nullable KeyRecord> agreedRecords() {
        ReplicaInspector replicas = new ReplicaInspector(cluster);
        Map<Key, @Nullable KeyRecord> records = new LinkedHashMap<>();
        for (Key key : oracle.keys()) {
            Collection<ReplicaInspector.Copy> copies = replicas.copiesOf(key).values();
            copies.stream()
                    .findFirst()
                    .filter(first ->
                            copies.stream().allMatch(copy -> copy.readError() == null && first.isEqualTo(copy)))
                    .ifPresent(first -> records.put(key, first.record()));
        }
        return records;
    }

    private static boolean isSame(@Nullable KeyRecord one, @Nullable KeyRecord other) {
        return one == null ? other == null : other != null && one.hasSameVersions(other);
    }

    /** Kills the agents. Clients may then write without the oracles. */
    public void stop() {
        stopped = true;
        oracle.stopObserving();
        if (backup != null) {
            backup.agents().forEach(AgentProcess::kill);
        }
    }

    /** After {@link #stop} and the loss or restore of disks, requires that a new agent repairs the backup. */
    public void checkRecovered() {
        stopped = false;
        compareWithStore();
        stop();
    }
}
