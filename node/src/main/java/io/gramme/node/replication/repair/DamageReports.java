package io.gramme.node.replication.repair;

import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.engine.EngineEvents;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.SegmentFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Forwards the storage engine's damage reports to the control loop, and buffers them until the node is assembled. */
public final class DamageReports implements EngineEvents {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.storage");

    private final SerialExecutor control;
    private final StorageMetrics metrics;
    private final Consumer<RecoveryProgress> onRecovery;
    private final Set<Integer> damagedGroups = new TreeSet<>();
    private final List<Runnable> earlyReports = new ArrayList<>();
    private Runnable onKeysUnknown = () -> {};
    private IntConsumer sweep = segment -> {};
    private @Nullable DiskMonitor monitor;
    private @Nullable DiskSpaceState diskSpace;
    private @Nullable IndexDamage rebuildCause;

    /** @param onRecovery called directly, because the node does not exist yet during recovery */
    public DamageReports(SerialExecutor control, StorageMetrics metrics, Consumer<RecoveryProgress> onRecovery) {
        this.control = control;
        this.metrics = metrics;
        this.onRecovery = onRecovery;
    }

    /**
     * Sets the listeners on the control loop and replays the reports received so far.
     *
     * @param keysUnknown called when a range of the log is lost whose keys the index may not list
     * @param segmentSweep receives each segment that has unreadable records
     */
    public void reportTo(Runnable keysUnknown, IntConsumer segmentSweep, DiskMonitor diskMonitor) {
        control.execute(() -> {
            onKeysUnknown = keysUnknown;
            sweep = segmentSweep;
            monitor = diskMonitor;
            earlyReports.forEach(Runnable::run);
            earlyReports.clear();
            damagedGroups.forEach(diskMonitor::onIndexDamage);
            if (rebuildCause != null) {
                diskMonitor.onIndexRebuild(rebuildCause);
            }
            if (diskSpace != null) {
                diskMonitor.onDiskSpace(diskSpace);
            }
        });
    }

    @Override
    public void onRecovery(RecoveryProgress progress) {
        onRecovery.accept(progress);
    }

    @Override
    public void onDiskSpace(DiskSpaceState state) {
        control.execute(() -> {
            diskSpace = state;
            if (monitor != null) {
                monitor.onDiskSpace(state);
            }
        });
    }

    @Override
    public void onLogDamage(LogDamage damage) {
        control.execute(() -> {
            LOG.error(
                    "{} is damaged between the offsets {} and {}: {}; check the disk",
                    SegmentFile.path(damage.segment()),
                    damage.fromOffset(),
                    damage.toOffset(),
                    damage.reason());
            metrics.unreadable();
            whenAssembled(() -> {
                onKeysUnknown.run();
                sweep.accept(damage.segment());
            });
        });
    }

    @Override
    public void onSegmentLost(int segment, String state) {
        control.execute(() -> whenAssembled(() -> {
            metrics.unreadable();
            Objects.requireNonNull(monitor).onSegmentLost(segment, state);
            sweep.accept(segment);
        }));
    }

    private void whenAssembled(Runnable report) {
        if (monitor == null) {
            earlyReports.add(report);
        } else {
            report.run();
        }
    }

    @Override
    public void onSegmentDeleted(int segment) {
        control.execute(() -> {
            if (monitor != null) {
                monitor.onSegmentDeleted(segment);
            }
        });
    }

    /** Only the first group is reported, because one cause usually affects all of them. */
    @Override
    public void onIndexRebuild(int group, IndexDamage cause) {
        control.execute(() -> {
            if (rebuildCause == null) {
                rebuildCause = cause;
                if (monitor != null) {
                    monitor.onIndexRebuild(cause);
                }
            }
        });
    }

    /** The affected keys are unreadable until the next start. This node's identity does not depend on them. */
    @Override
    public void onIndexDamage(int group, IndexDamage damage) {
        control.execute(() -> {
            if (damagedGroups.add(group) && monitor != null) {
                monitor.onIndexDamage(group);
            }
        });
    }
}
