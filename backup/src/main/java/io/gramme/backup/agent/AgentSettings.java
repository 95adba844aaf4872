package io.gramme.backup.agent;

import java.time.Duration;

/**
 * The agent's intervals and sizes. Only {@code keepMillis} is offered to users; the others vary in tests.
 *
 * @param keepMillis the period that stays restorable, or {@link #FOREVER}
 * @param takeoverMillis how long another agent must have been silent before this one continues its work
 * @param minGenerationMillis the least age at which a generation whose changes have outgrown its copy is succeeded
 * @param maxGenerationMillis the age at which any generation is succeeded
 * @param objectBytes the size of entries at which a data object is stored before the next commit
 */
public record AgentSettings(
        long keepMillis,
        long commitMillis,
        long takeoverMillis,
        long minGenerationMillis,
        long maxGenerationMillis,
        long maintenanceMillis,
        long objectBytes) {
    public static final long FOREVER = Long.MAX_VALUE;

    public static AgentSettings keeping(long keepMillis) {
        long day = Duration.ofDays(1).toMillis();
        return new AgentSettings(keepMillis, 10_000, 30_000, day, 7 * day, day, 8 << 20);
    }

    /** The interval of requests for the cluster's state, and the first delay of a retry. */
    long pollMillis() {
        return commitMillis / 5;
    }

    /** How long after its time a response with the cluster's state counts as current. */
    public long sourceLifetimeMillis() {
        return pollMillis() * 3 / 2;
    }

    /** How long a feed may go without progress before another node is tried. */
    long stallMillis() {
        return takeoverMillis / 2;
    }

    /** How long a standby relies on a test write. Each is a billed request, and a write-once store keeps its object. */
    long writeTestMillis() {
        return 20 * takeoverMillis;
    }

    /** The interval of the checks that the location still holds the backup. */
    long inspectionMillis() {
        return 2 * takeoverMillis;
    }
}
