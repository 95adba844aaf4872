package io.gramme.node.cluster.backup;

import io.gramme.node.cluster.backup.BackupEntry.Damage;
import io.gramme.node.cluster.backup.BackupEntry.Progress;
import io.gramme.node.cluster.backup.BackupEntry.Release;
import io.gramme.node.cluster.backup.BackupEntry.Setting;
import io.gramme.node.cluster.backup.BackupEntry.Standby;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** The state of the backup at one moment. Nodes compute it themselves, so they notice a dead agent too. Immutable. */
public final class BackupStatus {
    /** The status of a cluster that has never been backed up. */
    public static final BackupStatus OFF = new BackupStatus(Map.of(), 0);

    private static final long STALL_MILLIS = Duration.ofMinutes(5).toMillis();
    /** Three of the intervals in which a waiting agent reports. */
    private static final long STANDBY_MILLIS = 90_000;

    private static final long DAMAGE_MILLIS = Duration.ofHours(24).toMillis();
    /** How far another node's time may be ahead of this node's. */
    private static final long CLOCK_TOLERANCE_MILLIS = 5_000;

    final Setting setting;
    final Progress progress;
    private final Damage damage;
    private final @Nullable Release release;
    private final @Nullable Standby standby;
    private final long nowMillis;

    /** Whether the cluster is backed up. */
    public enum State {
        OFF("off"),
        ON("on"),
        STOPPED("stopped");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** The name in the API. Must not change. */
        public String text() {
            return text;
        }
    }

    /** A problem for the operator. Cluster health is public, so it names neither the location nor the cause. */
    public record Alarm(String reason, long sinceMillis, String text, String remedy) {}

    BackupStatus(Map<Integer, BackupEntry> entries, long nowMillis) {
        this.setting = (Setting) entries.getOrDefault(Setting.KEY, Setting.NONE);
        this.progress = (Progress) entries.getOrDefault(Progress.KEY, Progress.NONE);
        this.damage = (Damage) entries.getOrDefault(Damage.KEY, Damage.NONE);
        this.release = (Release) entries.get(Release.KEY);
        this.standby = (Standby) entries.get(Standby.KEY);
        this.nowMillis = nowMillis;
    }

    public long nowMillis() {
        return nowMillis;
    }

    public State state() {
        return setting.stopped() ? State.STOPPED : location().isEmpty() ? State.OFF : State.ON;
    }

    /** The required location, or else the one that an agent reported last; empty if there is none. */
    public String location() {
        return requiredLocation().isEmpty() ? progress.report().location() : requiredLocation();
    }

    /** The location that an admin has chosen, which no agent may change; empty if there is none. */
    public String requiredLocation() {
        return setting.location();
    }

    /** The last report, which is empty unless it is about the current location. */
    public BackupReport report() {
        return currentProgress().report();
    }

    private Progress currentProgress() {
        return progress.report().location().equals(location()) ? progress : Progress.NONE;
    }

    /** The age of the last report; empty if there is none. */
    public OptionalLong agentSilentMillis() {
        Progress current = currentProgress();
        return current.timestamp() == 0 ? OptionalLong.empty() : OptionalLong.of(ageMillis(current.receivedMillis()));
    }

    /** The age of the completeness time or, before there is one, of the last advance. Empty unless backups are on. */
    public OptionalLong lagMillis() {
        return state() == State.ON ? OptionalLong.of(ageMillis(lagOriginMillis())) : OptionalLong.empty();
    }

    private long lagOriginMillis() {
        if (report().completeMillis() > 0) {
            return report().completeMillis();
        }
        long advancedMillis = currentProgress().advancedMillis();
        return ageMillis(advancedMillis) < ageMillis(setting.enabledMillis())
                ? advancedMillis
                : setting.enabledMillis();
    }

    /** A time in the future comes from a wrong clock. It counts as old, so that it hides no stall and no dead agent. */
    private long ageMillis(long timeMillis) {
        long age = nowMillis - timeMillis;
        return age < -CLOCK_TOLERANCE_MILLIS ? Math.max(STALL_MILLIS, -age) : Math.max(0, age);
    }

    /** Whether another agent waits to take over from the active one. */
    public boolean hasStandby() {
        return standby != null
                && standby.activeAgent().equals(report().agent())
                && ageMillis(standby.receivedMillis()) < STANDBY_MILLIS;
    }

    /** The last active agent's release: absent if it is not recorded, and an empty string for one before 0.7.0. */
    public Optional<String> agentRelease() {
        return Optional.ofNullable(release).map(Release::release);
    }

    /** Whether an agent is active, and its release is older than this one. */
    public boolean isAgentOlderThan(String nodeRelease) {
        return state() == State.ON
                && !report().agent().isEmpty()
                && release != null
                && (release.release().isEmpty()
                        || Arrays.compare(numbersOf(release.release()), numbersOf(nodeRelease)) < 0);
    }

    private static int[] numbersOf(String release) {
        return Arrays.stream(release.split("[.-]", -1))
                .takeWhile(part -> part.matches("[0-9]{1,9}"))
                .mapToInt(Integer::parseInt)
                .toArray();
    }

    public boolean isStalled() {
        return lagMillis().orElse(0) >= STALL_MILLIS;
    }

    /** The objects of the current location at which a verification failed within the last 24 hours. */
    public List<String> damagedObjects() {
        boolean isCurrent = nowMillis - damage.receivedMillis() < DAMAGE_MILLIS
                && damage.location().equals(location());
        return isCurrent ? damage.objects() : List.of();
    }

    /** The verification's description of {@link #damagedObjects}; may be empty. */
    public String damageDetail() {
        return damagedObjects().isEmpty() ? "" : damage.detail();
    }

    /** The current problems; none unless backups are on. */
    public List<Alarm> alarms() {
        List<Alarm> alarms = new ArrayList<>();
        if (isStalled()) {
            long originMillis = lagOriginMillis();
            Instant origin = Instant.ofEpochSecond(originMillis / 1_000);
            alarms.add(new Alarm(
                    "backup-stalled",
                    Math.min(nowMillis, originMillis + STALL_MILLIS),
                    originMillis > nowMillis
                            ? "the backup last advanced at " + origin + ", which is in the future, so a clock was wrong"
                            : "the backup has stalled: it last advanced at " + origin,
                    "run gramme backup status, and check that an agent is running"));
        }
        if (state() == State.ON && !damagedObjects().isEmpty()) {
            alarms.add(new Alarm(
                    "backup-damaged",
                    damage.receivedMillis(),
                    "a verification found damaged or missing objects in the backup",
                    "run gramme backup verify, and check the store"));
        }
        return alarms;
    }
}
