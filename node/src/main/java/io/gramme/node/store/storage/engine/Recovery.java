package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.IndexGroup;
import io.gramme.node.store.storage.log.DiskSpaceState;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.LogPosition;
import io.gramme.node.store.storage.log.PackedSegment;
import io.gramme.node.store.storage.log.SegmentFile;
import io.gramme.node.store.storage.log.SegmentWalk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Recovers a data directory by opening the manifest's sorted runs and replaying the log after them. Blocks the opening
 * thread.
 *
 * <p>A group whose runs are missing or damaged is rebuilt from all segments. For each key the frame with the highest
 * sequence number wins, regardless of where compaction has moved it. Removal frames outlive their key's older frames,
 * so no removed key reappears, unless the replay skips damage. It then leaves a {@link DamageMarker}.
 */
final class Recovery {
    /** The recovered state. */
    record Recovered(Manifest manifest, List<GroupStore> groups, SegmentCatalog segments, long end, boolean unclean) {}

    private final EngineSettings settings;
    private final EnginePorts ports;
    private final DurableCell cell;
    private final SegmentCatalog catalog = new SegmentCatalog();
    private final List<GroupStore> groups = new ArrayList<>();
    private final Map<Integer, Integer> truncations = new TreeMap<>();
    private final Set<Integer> rebuiltGroups = new TreeSet<>();
    private Manifest manifest;
    private boolean manifestLost;

    Recovery(EngineSettings settings, EnginePorts ports, DurableCell cell) {
        this.settings = settings;
        this.ports = ports;
        this.cell = cell;
        this.manifest = Manifest.empty(settings.partitions().count());
    }

    /**
     * @param clean whether the last shutdown was clean, in which case the last segment is sealed too
     * @param lastSegment a segment that the log is known to have reached, or 0
     */
    Recovered recover(boolean clean, int lastSegment) throws IOException {
        List<Integer> segments = SegmentFile.segments(ports.files().list(SegmentFile.DIRECTORY));
        Packing.deleteTemporaryFile(ports.files());
        for (int segment : segments) {
            catalog.onOpened(segment, PackedSegment.open(ports.files(), segment, ports.compression()::decoders));
        }
        readManifest(!segments.isEmpty());
        // Segments are numbered from 1, and compaction deletes them in any order.
        boolean isLogComplete = segments.isEmpty() || segments.get(segments.size() - 1) == segments.size();
        openGroups(isLogComplete);
        long end = replay(segments, clean);
        List<GroupStore> stuckGroups = stuckGroups();
        for (GroupStore group : stuckGroups) {
            String reason = "the disk has no room for a merge that removes its obsolete entries";
            ports.events().onIndexRebuild(group.number, new IndexDamage("all", IndexDamage.WHOLE_RUN, reason));
            rebuiltGroups.add(group.number);
        }
        if (!stuckGroups.isEmpty()) {
            groups.forEach(group -> group.index().close());
            groups.clear();
            openGroups(isLogComplete);
            end = replay(segments, clean);
        }
        if (LogPosition.segment(end) < lastSegment || (segments.isEmpty() && lastSegment > 0)) {
            onSkipped(new LogDamage(lastSegment, 0, 0, "the segment is missing"));
            end = Math.max(end, LogPosition.of(lastSegment, 0));
        }
        LostSegments.report(groups, catalog, truncations, ports.events());
        groups.forEach(group -> group.wasRebuilt = rebuiltGroups.contains(group.number));
        List<GroupState> states = new ArrayList<>();
        for (GroupState state : manifest.groups()) {
            GroupState unflushed =
                    isLogComplete ? GroupState.empty(state.group()) : GroupState.rebuilding(state.group());
            states.add(rebuiltGroups.contains(state.group()) ? unflushed : state);
        }
        manifest = new Manifest(settings.partitions().count(), states, new TreeMap<>(truncations), List.of());
        cell.write(manifest.encode());
        return new Recovered(manifest, groups, catalog, end, !clean && !segments.isEmpty());
    }

    /**
     * Returns the groups that hold many obsolete entries of secondary indexes, if the disk is too full to flush and then merge
     * any of them. Releases up to 0.7.0 could leave it so. A rebuild needs no room, because it deletes the runs first.
     */
    private List<GroupStore> stuckGroups() throws IOException {
        Files.Space space = ports.files().space();
        long reserveBytes = settings.log().disk().reserveBytes(space.totalBytes());
        long roomBytes = space.freeBytes()
                - DiskSpaceState.compactionFloorBytes(reserveBytes)
                - groups.stream()
                        .mapToLong(group -> group.index().unflushedMarkerBytes())
                        .sum();
        List<GroupStore> stuck = new ArrayList<>();
        for (GroupStore group : groups) {
            IndexGroup index = group.index();
            long droppedBytes = index.termBytes(group.terms().discardable());
            long obsoleteBytes = droppedBytes + index.markerBytes() + index.unflushedMarkerBytes();
            // A rebuild makes finds unavailable, which is not worth the few markers that every index has.
            if (index.hasTermPages()
                    && obsoleteBytes > Math.max(reserveBytes / IndexGroups.COUNT, index.runBytes() / 4)) {
                if (space.totalBytes() == 0 || index.runBytes() - droppedBytes <= roomBytes) {
                    return List.of();
                }
                stuck.add(group);
            }
        }
        return stuck;
    }

    private void readManifest(boolean segmentsExist) throws IOException {
        try {
            var payload = cell.read();
            if (payload.isPresent()) {
                manifest = Manifest.decode(payload.get());
            } else if (segmentsExist) {
                reportManifestLost("the manifest is missing");
            }
        } catch (DurableCell.DamagedCell e) {
            reportManifestLost(String.valueOf(e.getMessage()));
        }
        if (manifest.partitions() != settings.partitions().count()) {
            throw new IOException(
                    "the data directory has " + manifest.partitions() + " partitions, but the configuration has "
                            + settings.partitions().count());
        }
        truncations.putAll(manifest.truncations());
    }

    private void reportManifestLost(String reason) {
        manifestLost = true;
        for (int group = 0; group < IndexGroups.COUNT; group++) {
            ports.events().onIndexRebuild(group, new IndexDamage("all", IndexDamage.WHOLE_RUN, reason));
        }
    }

    /**
     * @param isLogComplete whether no segment was ever deleted, so that a group without runs can replay in log order
     */
    private void openGroups(boolean isLogComplete) throws IOException {
        for (GroupState state : manifest.groups()) {
            boolean neverFlushed = state.position() == LogPosition.START && !isLogComplete;
            boolean rebuild = manifestLost
                    || neverFlushed
                    || rebuiltGroups.contains(state.group())
                    || manifest.groupsToRebuild().contains(state.group());
            GroupStore group = rebuild ? emptyGroup(state.group()) : openGroup(state);
            groups.add(group);
        }
    }

    private GroupStore openGroup(GroupState state) throws IOException {
        if (state.runs().isEmpty() && !state.liveBytes().isEmpty()) {
            // Releases up to 0.3.0 could write this during a clean stop, such as the one for an upgrade.
            String reason = "the manifest lists live data but no runs";
            ports.events().onIndexRebuild(state.group(), new IndexDamage("all", IndexDamage.WHOLE_RUN, reason));
            return emptyGroup(state.group());
        }
        IndexGroup index = IndexGroup.open(
                ports.runStores().apply(IndexGroups.directory(state.group())), settings.mergePolicy(), state.runs());
        List<IndexDamage> damages = index.unreadableRuns();
        if (damages.isEmpty()) {
            GroupTrees trees = newTrees(state.group());
            IndexDamage damage = trees.open(ports.files(), state, index);
            if (damage == null) {
                return new GroupStore(state, index, trees, settings.partitions());
            }
            damages = List.of(damage);
        }
        damages.forEach(damage -> ports.events().onIndexRebuild(state.group(), damage));
        index.close();
        return emptyGroup(state.group());
    }

    /** A group to rebuild from the log alone. If a crash interrupts this, the next start finds its runs missing. */
    private GroupStore emptyGroup(int group) throws IOException {
        rebuiltGroups.add(group);
        GroupState state = manifest.groups().get(group);
        IndexGroup index = IndexGroup.createEmpty(
                ports.runStores().apply(IndexGroups.directory(group)), settings.mergePolicy(), state.runs());
        GroupState empty = GroupState.empty(group);
        return new GroupStore(
                new GroupState(group, empty.runs(), empty.position(), state.sequence(), empty.liveBytes()),
                index,
                newTrees(group),
                settings.partitions());
    }

    private GroupTrees newTrees(int group) {
        return new GroupTrees(settings.partitions(), settings.treeKey(), ports.usage(), group);
    }

    private long replay(List<Integer> segments, boolean clean) throws IOException {
        LogReplay replay = new LogReplay(settings, manifest, groups, rebuiltGroups, catalog);
        int first = LogPosition.segment(replay.startPosition());
        for (int segment : missingSegments(segments)) {
            onSkipped(new LogDamage(segment, 0, 0, "the segment is missing"));
        }
        long end = replay.startPosition();
        int total = (int) segments.stream().filter(segment -> segment >= first).count();
        int done = 0;
        for (int segment : segments) {
            if (segment >= first) {
                ports.events()
                        .onRecovery(new RecoveryProgress(rebuiltGroups.size(), done++, total, replay.spillFailure()));
            }
            boolean last = segment == segments.get(segments.size() - 1);
            // A restored snapshot can end with a packed segment, which was complete when it was packed.
            boolean mayBeTorn = last
                    && !clean
                    && !truncations.containsKey(segment)
                    && !catalog.get(segment).isPacked();
            int bytes = segment < first ? endOfSkippedSegment(segment) : replaySegment(segment, replay, mayBeTorn);
            catalog.onSealed(segment, Math.max(1, bytes));
            end = Math.max(end, LogPosition.of(segment, bytes));
        }
        long expectedEnd =
                manifest.groups().stream().mapToLong(GroupState::position).max().orElse(0);
        if (end < expectedEnd) {
            onSkipped(new LogDamage(
                    LogPosition.segment(expectedEnd),
                    0,
                    LogPosition.offset(expectedEnd),
                    "the log is shorter than the manifest expects"));
            end = expectedEnd;
        }
        return end;
    }

    private int endOfSkippedSegment(int segment) throws IOException {
        Integer truncatedAt = truncations.get(segment);
        return truncatedAt != null
                ? truncatedAt
                : Math.toIntExact(catalog.get(segment).file.size());
    }

    private void onSkipped(LogDamage damage) throws IOException {
        DamageMarker.write(ports.files());
        ports.events().onLogDamage(damage);
    }

    /**
     * Returns the missing segments that the replay needs. Compaction deletes only segments that precede the position of
     * every group, and that hold nothing live. Without the manifest, no gap can be distinguished from those.
     */
    private Set<Integer> missingSegments(List<Integer> segments) {
        Set<Integer> needed = new TreeSet<>();
        if (segments.isEmpty() || manifestLost) {
            return needed;
        }
        manifest.groups().stream()
                .mapToInt(state -> state.needsWholeLog() ? 1 : LogPosition.segment(state.position()))
                .filter(segment -> segment > 0)
                .min()
                .ifPresent(first -> IntStream.range(first, segments.get(segments.size() - 1))
                        .forEach(needed::add));
        for (GroupState state : manifest.groups()) {
            // The counts are too high behind a damaged index page, and for the released removals of the oldest
            // segments.
            if (!rebuiltGroups.isEmpty() && !manifest.groupsToRebuild().contains(state.group())) {
                state.liveBytes().forEach((segment, bytes) -> {
                    if (bytes > 0 && segment > segments.get(0)) {
                        needed.add(segment);
                    }
                });
            }
        }
        needed.removeIf(catalog::exists);
        return needed;
    }

    /** @return the segment's end offset */
    private int replaySegment(int segment, LogReplay replay, boolean mayBeTorn) throws IOException {
        Files.ReadFile file = catalog.get(segment).file;
        Integer truncatedAt = truncations.get(segment);
        SegmentWalk.ExpectedEnd expectation = mayBeTorn
                ? SegmentWalk.ExpectedEnd.MAY_BE_TORN
                : truncatedAt != null ? SegmentWalk.ExpectedEnd.TRUNCATED : SegmentWalk.ExpectedEnd.SEALED;
        int from =
                LogPosition.segment(replay.startPosition()) == segment ? LogPosition.offset(replay.startPosition()) : 0;
        if (mayBeTorn) {
            SegmentWalk.rewriteUnconfirmedTail(ports.files(), file, segment, from);
        }
        SegmentWalk.Result result = new SegmentWalk(
                        file, segment, from, expectation, truncatedAt == null ? 0 : truncatedAt)
                .walk(replay::visit);
        for (LogDamage damage : result.damage()) {
            onSkipped(damage);
        }
        catalog.get(segment).damaged = !result.damage().isEmpty();
        if (result.hasTornTail()) {
            ports.files().truncate(SegmentFile.path(segment), result.end());
            truncations.put(segment, result.end());
        }
        Invariants.check(result.end() >= 0, "segment %s ends before it begins", segment);
        return result.end();
    }
}
