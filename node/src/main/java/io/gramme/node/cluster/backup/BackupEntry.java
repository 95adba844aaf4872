package io.gramme.node.cluster.backup;

import java.util.List;

/**
 * One of the registers of the backup's state. Each has its own kind of writer, so an agent's report can never
 * replace an operator's decision. A timestamp only orders the writes of a register; ages come from the other times.
 */
sealed interface BackupEntry {
    /** The hybrid logical clock timestamp of the write, or 0 if there has been none. */
    long timestamp();

    /** The operator's last decision. */
    record Setting(long timestamp, boolean stopped, String location, long enabledMillis) implements BackupEntry {
        static final int KEY = 0;
        static final Setting NONE = new Setting(0, false, "", 0);
    }

    /**
     * The agents' last report.
     *
     * @param lastCopied the last fraction that any report contained
     * @param advancedMillis when the backup last advanced, which counts while the report has no completeness time
     */
    record Progress(long timestamp, long receivedMillis, BackupReport report, double lastCopied, long advancedMillis)
            implements BackupEntry {
        static final int KEY = 1;
        static final Progress NONE = new Progress(0, 0, BackupReport.NONE, BackupReport.NO_COPY, 0);
    }

    /** The result of the last verification. */
    record Damage(long timestamp, long receivedMillis, String location, List<String> objects, String detail)
            implements BackupEntry {
        static final int KEY = 2;
        static final Damage NONE = new Damage(0, 0, "", List.of(), "");
    }

    /** The release of the last active agent; empty if that agent is too old to report it. */
    record Release(long timestamp, String release) implements BackupEntry {
        static final int KEY = 3;
    }

    /** The last report of an agent that waits to take over from {@code activeAgent}. */
    record Standby(long timestamp, long receivedMillis, String activeAgent) implements BackupEntry {
        static final int KEY = 4;
    }
}
