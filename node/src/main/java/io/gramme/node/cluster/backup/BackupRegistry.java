package io.gramme.node.cluster.backup;

import io.gramme.gossip.Announcement;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.Pace;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.cluster.backup.BackupEntry.Damage;
import io.gramme.node.cluster.backup.BackupEntry.Progress;
import io.gramme.node.cluster.backup.BackupEntry.Release;
import io.gramme.node.cluster.backup.BackupEntry.Setting;
import io.gramme.node.cluster.backup.BackupEntry.Standby;
import io.gramme.node.cluster.backup.BackupStatus.Alarm;
import io.gramme.node.cluster.backup.BackupStatus.State;
import io.gramme.node.cluster.membership.Membership;
import io.gramme.node.cluster.metadata.MetadataMap;
import io.gramme.node.cluster.metadata.MetadataMap.ReplicationResult;
import io.gramme.node.cluster.metadata.MetadataReplicator;
import io.gramme.node.cluster.transport.BackupMessage.BackupPush;
import io.gramme.node.cluster.transport.BackupMessage.BackupReply;
import io.gramme.ring.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the backup's state in a {@link MetadataMap}, and reports its alarms as cluster events. Callers edit it only at
 * the feature level of backups. It sends and stores nothing until some node has edited it, so older members never see
 * it. Confined to the control loop.
 */
public final class BackupRegistry {
    /** The gossip announcement kind. Must never change. */
    private static final int ANNOUNCEMENT_KIND = 2;

    private static final long CHECK_MILLIS = 10_000;

    private final MetadataMap.Ports ports;
    private final Timers timers;
    private final MetadataMap<Integer, BackupEntry> map;
    private final MetadataReplicator replicator;
    private List<String> reportedReasons = List.of();
    private Pace copy = new Pace();
    private boolean replicating;
    private boolean stopped;

    /** @param stored the cell's contents at startup */
    public BackupRegistry(
            MetadataMap.Ports ports,
            MetadataReplicator.Ports replicatorPorts,
            Membership membership,
            Optional<byte[]> stored) {
        this.ports = ports;
        this.timers = replicatorPorts.timers();
        BackupRules rules = new BackupRules(this::onChanged);
        this.map = new MetadataMap<>(ports, rules, stored.or(() -> Optional.of(rules.encode(new TreeMap<>()))));
        var kind = new MetadataReplicator.Kind<>(
                ANNOUNCEMENT_KIND, BackupPush.class, BackupPush::new, BackupReply::new, stale -> {});
        this.replicator = new MetadataReplicator(map, kind, membership, replicatorPorts);
    }

    /** Call once a ring is known. */
    public void start() {
        if (!map.entries().isEmpty() || !map.isInitialized()) {
            startReplicating();
        }
    }

    public void stop() {
        stopped = true;
        replicator.stop();
    }

    /** Handles a gossip announcement, ignoring those of other maps. */
    public void onAnnouncement(Announcement announcement, NodeId from) {
        if (announcement.kind() == ANNOUNCEMENT_KIND) {
            startReplicating();
            replicator.onAnnouncement(announcement, from);
        }
    }

    private void onChanged(SortedMap<Integer, BackupEntry> entries) {
        startReplicating();
        if (entries.get(Progress.KEY) instanceof Progress progress
                && progress.report().copied() != BackupReport.NO_COPY) {
            copy.onProgress(progress.receivedMillis(), progress.report().copied());
        } else {
            copy = new Pace();
        }
    }

    /** The pace of the running copy, from the reports that this node has seen; {@code null} if it is unknown. */
    public Pace.@Nullable Estimate copyProgress() {
        return copy.estimate(ports.clock().wallMillis());
    }

    private void startReplicating() {
        if (!replicating && !stopped) {
            replicating = true;
            replicator.start();
            timers.schedule(CHECK_MILLIS, this::reportAlarms);
        }
    }

    private void reportAlarms() {
        if (stopped) {
            return;
        }
        List<Alarm> alarms = status().alarms();
        List<String> reasons = alarms.stream().map(Alarm::reason).toList();
        alarms.stream()
                .filter(alarm -> !reportedReasons.contains(alarm.reason()))
                .forEach(alarm -> ports.events().reportAlarm(alarm.text() + "; " + alarm.remedy()));
        reportedReasons.stream()
                .filter(reason -> !reasons.contains(reason))
                .forEach(reason -> ports.events().report("the problem " + reason + " has ended"));
        reportedReasons = reasons;
        timers.schedule(CHECK_MILLIS, this::reportAlarms);
    }

    public BackupStatus status() {
        return new BackupStatus(map.entries(), ports.clock().wallMillis());
    }

    /** Turns backups on. Repeating it does not reset the lag. */
    public void enable(String location, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        afterExchange(onReplicated, status -> {
            boolean isRepeat = status.state() == State.ON && status.location().equals(location);
            long enabledMillis = isRepeat ? status.setting.enabledMillis() : status.nowMillis();
            put(Setting.KEY, new Setting(map.nextTimestamp(), false, location, enabledMillis), deadline, onReplicated);
        });
    }

    /** Stops backups until the next {@link #enable}. */
    public void disable(Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        afterExchange(
                onReplicated,
                status -> put(
                        Setting.KEY,
                        new Setting(map.nextTimestamp(), true, status.location(), 0),
                        deadline,
                        onReplicated));
    }

    /** Records a verification's result. An empty list ends the alarm. */
    public void onVerified(
            List<String> damaged, String detail, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        afterExchange(onReplicated, status -> {
            Damage damage = new Damage(map.nextTimestamp(), status.nowMillis(), status.location(), damaged, detail);
            put(Damage.KEY, damage, deadline, onReplicated);
        });
    }

    /** Records that an agent waits to take over. Needs the feature level of backup agents. */
    public void onStandby(String activeAgent, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        put(Standby.KEY, new Standby(map.nextTimestamp(), status().nowMillis(), activeAgent), deadline, onReplicated);
    }

    /**
     * Records an agent's report. One for another location than the required one is ignored.
     *
     * @param release the agent's release, which may be empty; {@code null} below the feature level of backup agents
     */
    public void onProgress(
            BackupReport report,
            @Nullable String release,
            Deadline deadline,
            Consumer<ReplicationResult> onReplicated) {
        BackupStatus status = status();
        if (!status.requiredLocation().isEmpty() && !status.requiredLocation().equals(report.location())) {
            map.exchange(onReplicated);
            return;
        }
        Progress previous = status.progress;
        double copied = report.copied() == BackupReport.NO_COPY ? previous.lastCopied() : report.copied();
        long advancedMillis = status.state() == State.OFF || copied != previous.lastCopied()
                ? status.nowMillis()
                : Math.max(previous.advancedMillis(), previous.report().completeMillis());
        BackupReport completed = report.completedFrom(previous.report());
        SortedMap<Integer, BackupEntry> next = map.copy();
        long timestamp = map.nextTimestamp();
        next.put(Progress.KEY, new Progress(timestamp, status.nowMillis(), completed, copied, advancedMillis));
        if (release != null && !report.agent().isEmpty()) {
            next.put(Release.KEY, new Release(timestamp, release));
        }
        map.edit(next, deadline, onReplicated);
    }

    /** Merges the peers' copies first, so that the edit's timestamp exceeds theirs even after a clock was ahead. */
    private void afterExchange(Consumer<ReplicationResult> onDiskFull, Consumer<BackupStatus> edit) {
        map.exchange(replication -> {
            if (replication.diskFull()) {
                onDiskFull.accept(replication);
            } else {
                edit.accept(status());
            }
        });
    }

    private void put(int key, BackupEntry entry, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        SortedMap<Integer, BackupEntry> next = map.copy();
        next.put(key, entry);
        map.edit(next, deadline, onReplicated);
    }
}
