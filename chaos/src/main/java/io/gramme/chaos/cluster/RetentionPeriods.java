package io.gramme.chaos.cluster;

import io.gramme.node.base.config.GrammeConfig;
import java.time.Duration;

/**
 * The retention periods of a simulated cluster. They may be shorter than a configuration file allows, because a run
 * covers minutes of virtual time, not days.
 *
 * @param purgeAfter the age at which a tombstone may be purged
 * @param ledgerKeep how long the purge ledger keeps an entry; no message may be delayed for longer
 * @param cleanupAfter how long retired data is kept
 */
public record RetentionPeriods(Duration purgeAfter, Duration ledgerKeep, Duration cleanupAfter) {
    /** Periods so long that nothing is purged or cleaned up within a run. */
    public static final RetentionPeriods UNLIMITED =
            new RetentionPeriods(Duration.ofDays(365), Duration.ofDays(1), Duration.ofDays(1));

    /** Returns a copy with the given purge age and ledger retention. */
    public RetentionPeriods withPurge(Duration newPurgeAfter, Duration newLedgerKeep) {
        return new RetentionPeriods(newPurgeAfter, newLedgerKeep, cleanupAfter);
    }

    /** Returns a copy that deletes retired data after the given time. */
    public RetentionPeriods withCleanup(Duration newCleanupAfter) {
        return new RetentionPeriods(purgeAfter, ledgerKeep, newCleanupAfter);
    }

    /** Whether tombstones are purged within a run. */
    public boolean purges() {
        return purgeAfter.compareTo(Duration.ofHours(1)) < 0;
    }

    GrammeConfig applyTo(GrammeConfig config) {
        GrammeConfig.Repair repair = config.repair();
        return new GrammeConfig(
                config.cluster(),
                config.bootstrap(),
                config.node(),
                config.listen(),
                config.tls(),
                config.replication(),
                config.timeouts(),
                config.storage(),
                config.hints(),
                new GrammeConfig.Repair(
                        repair.interval(),
                        repair.scrubInterval(),
                        purgeAfter,
                        ledgerKeep,
                        cleanupAfter,
                        repair.throttleBytesPerSecond()),
                config.regions(),
                config.gossip(),
                config.upgrade(),
                config.limits(),
                config.objectives(),
                config.auth(),
                config.log(),
                config.traces());
    }
}
