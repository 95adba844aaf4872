package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexDamage;
import io.gramme.node.store.storage.RunScrub;
import io.gramme.node.store.storage.engine.SegmentCatalog.Segment;
import io.gramme.node.store.storage.log.Frame;
import io.gramme.node.store.storage.log.LogDamage;
import io.gramme.node.store.storage.log.SegmentScan;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the checksums of every page of every sorted run and every frame of every sealed segment. Damage is reported
 * as if a read had found it. Runs on the background executor, throttled by {@link BackgroundThrottle}, one scrub at a
 * time.
 */
final class Scrub {
    private static final int PAGES_PER_STEP = 64;
    /** The approximate size of one step's pages. */
    private static final long STEP_BYTES = 256 << 10;

    private final EngineContext context;
    private final Deque<GroupStore> groups;
    private final Runnable onEnd;
    private final Deque<Integer> segments = new ArrayDeque<>();
    private Files.@Nullable ReadFile scannedFile;

    /** @param groups all of the engine's groups */
    Scrub(EngineContext context, List<GroupStore> groups, Runnable onEnd) {
        this.context = context;
        this.groups = new ArrayDeque<>(groups);
        this.onEnd = onEnd;
    }

    /** Starts the scrub. File deletions are deferred until it has read the index. */
    void start() {
        context.holdDeletions();
        for (Segment segment : context.segments().all()) {
            if (segment.isSealed() && !segment.damaged) {
                segments.add(segment.number);
            }
        }
        nextGroup();
    }

    private void nextGroup() {
        GroupStore group = groups.poll();
        if (group == null || context.isHalted()) {
            context.releaseDeletions();
            nextSegment();
            return;
        }
        // The list of runs is confined to the loop.
        context.runOnLoop(group.number, () -> {
            RunScrub scrub = group.index().scrub();
            context.background().execute(() -> verifyPages(group, scrub));
        });
    }

    private void verifyPages(GroupStore group, RunScrub scrub) {
        boolean more = !context.isHalted() && scrub.step(PAGES_PER_STEP);
        if (more) {
            context.runThrottled(STEP_BYTES, () -> verifyPages(group, scrub));
            return;
        }
        for (IndexDamage damage : scrub.damages()) {
            context.onIndexDamage(group.number, damage);
        }
        scrub.close();
        nextGroup();
    }

    private void nextSegment() {
        Integer number = segments.poll();
        if (number == null || context.isHalted()) {
            onEnd.run();
            return;
        }
        Segment segment = find(number);
        if (segment == null) {
            nextSegment();
            return;
        }
        try {
            scannedFile = segment.file;
            verifyFrames(segment, new SegmentScan(segment.file, number, 0));
        } catch (IOException e) {
            onDamage(segment, 0, String.valueOf(e.getMessage()));
        }
    }

    /** The segment, or {@code null} if it has been deleted or marked as damaged. */
    private @Nullable Segment find(int number) {
        return context.segments().exists(number) && !context.segments().get(number).damaged
                ? context.segments().get(number)
                : null;
    }

    private void verifyFrames(Segment segment, SegmentScan scan) throws IOException {
        int from = scan.offset();
        while (scan.offset() - from < STEP_BYTES) {
            Frame frame = scan.next();
            if (frame == null) {
                onSegmentEnd(segment, scan);
                return;
            }
        }
        context.runThrottled((long) scan.offset() - from, () -> resume(segment, scan));
    }

    private void resume(Segment segment, SegmentScan scan) {
        if (context.isHalted() || find(segment.number) == null) {
            nextSegment();
            return;
        }
        if (!segment.file.equals(scannedFile)) {
            // The segment has been packed meanwhile.
            segments.addFirst(segment.number);
            nextSegment();
            return;
        }
        try {
            verifyFrames(segment, scan);
        } catch (IOException e) {
            onDamage(segment, scan.offset(), String.valueOf(e.getMessage()));
        }
    }

    private void onSegmentEnd(Segment segment, SegmentScan scan) {
        Integer truncatedAt = context.manifest().current().truncations().get(segment.number);
        if (scan.endReason() == SegmentScan.EndReason.SEALED || (truncatedAt != null && scan.offset() >= truncatedAt)) {
            nextSegment();
        } else {
            onDamage(segment, scan.offset(), "no valid frame");
        }
    }

    private void onDamage(Segment segment, int offset, String reason) {
        segment.damaged = true;
        context.ports().events().onLogDamage(new LogDamage(segment.number, offset, segment.bytes, reason));
        nextSegment();
    }
}
