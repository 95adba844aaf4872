package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.PackedSegment;
import io.gramme.node.store.storage.log.PackedWriter;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Packs one segment. It writes a temporary file in steps, fsyncs it, compares its decoded content with the segment, and
 * renames it over the segment, so a crash leaves either complete file. The old file is closed once every shard reads
 * the new one. Confined to the background executor, except for the training of the dictionary.
 */
final class Packing {
    /** In the log's directory, because a rename cannot leave it. Recovery deletes it. */
    static final String TEMPORARY_FILE = SegmentFile.DIRECTORY + "/packing.tmp";

    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.storage");
    /** A segment that would keep more of its size is not worth the cost of decompression. */
    private static final double MAX_SHARE = 0.8;
    /** A dictionary, which is costly to train, does not rescue a segment that keeps more than this without one. */
    private static final double MAX_SHARE_WITHOUT_DICTIONARY = 0.9;
    /** One fsync of a whole file would delay those of the log. */
    private static final long FORCE_BYTES = 2 << 20;
    /** The budget counts an eighth of the bytes of compaction, which only copies. Compression counts in full. */
    private static final long BUDGET_FACTOR = 8;

    private final EngineContext context;
    private final Files files;
    private final List<ShardCompactor> shards;
    private final SegmentCatalog.Segment segment;
    private final Runnable onEnd;
    private @Nullable Step nextStep = this::estimate;
    private Files.@Nullable AppendFile output;
    private @Nullable PackedSegment packed;
    private long forcedBytes;
    private boolean stepQueued;
    private boolean awaitsBudget;
    private boolean urgent;

    @FunctionalInterface
    private interface Step {
        void run() throws IOException;
    }

    Packing(EngineContext context, List<ShardCompactor> shards, SegmentCatalog.Segment segment, Runnable onEnd) {
        this.context = context;
        this.files = context.ports().files();
        this.shards = shards;
        this.segment = segment;
        this.onEnd = onEnd;
    }

    SegmentCatalog.Segment segment() {
        return segment;
    }

    /** Schedules the next step. Call it to start, and whenever the urgency may have changed. */
    void proceed(boolean isUrgent) {
        urgent = isUrgent;
        if (nextStep == null || stepQueued) {
            return;
        }
        if (urgent) {
            stepQueued = true;
            context.background().execute(() -> {
                stepQueued = false;
                runStep();
            });
        } else if (!awaitsBudget) {
            awaitsBudget = true;
            context.runThrottled(BUDGET_FACTOR * Math.min(segment.bytes, PackedWriter.STEP_BYTES), () -> {
                awaitsBudget = false;
                runStep();
            });
        }
    }

    private void runStep() {
        if (nextStep == null || context.isHalted()) {
            return;
        }
        try {
            if (segment.deletableAfterPosition > 0 || segment.damaged) {
                abandon();
            } else {
                nextStep.run();
            }
        } catch (IOException e) {
            LOG.warn("segment {} could not be packed and stays as it is: {}", segment.number, e.getMessage());
            context.diskPressure().packingFailure = "segment " + segment.number + " failed: " + e.getMessage();
            segment.packingFailures++;
            abandon();
        }
        proceed(urgent);
    }

    private void estimate() throws IOException {
        PackedWriter writer = new PackedWriter(
                segment.file, segment.number, context.ports().compression().decoders());
        if (isWorthwhile(writer, MAX_SHARE_WITHOUT_DICTIONARY)) {
            nextStep = () -> startTraining(writer);
        }
    }

    /** Training cannot be divided into steps, and on this executor it would hold up flushes and change feeds. */
    private void startTraining(PackedWriter writer) {
        nextStep = null;
        context.ports().readers().execute(() -> {
            Step afterTraining = train(writer);
            context.background().execute(() -> {
                nextStep = afterTraining;
                proceed(urgent);
            });
        });
    }

    /** Runs on a reader thread, and returns the next step. */
    private Step train(PackedWriter writer) {
        try {
            writer.train();
            return () -> createFile(writer);
        } catch (IOException e) {
            return () -> {
                throw e;
            };
        }
    }

    private void createFile(PackedWriter writer) throws IOException {
        if (isWorthwhile(writer, MAX_SHARE)) {
            deleteTemporaryFile(files);
            Files.AppendFile created = files.create(TEMPORARY_FILE);
            output = created;
            nextStep = () -> write(writer, created);
        }
    }

    /** Ends the packing unless the segment compresses well enough and the disk has room for the result. */
    private boolean isWorthwhile(PackedWriter writer, double maxShare) throws IOException {
        segment.packedBytesEstimate = writer.estimateBytes();
        segment.incompressible = segment.packedBytesEstimate > maxShare * segment.file.size();
        if (segment.incompressible || segment.packedBytesEstimate > context.roomToRewrite(context.space())) {
            abandon();
            return false;
        }
        return true;
    }

    private void write(PackedWriter writer, Files.AppendFile file) throws IOException {
        ByteBuffer piece = writer.next();
        if (piece == null) {
            file.force();
            output = null;
            file.close();
            PackedSegment stored = writer.reader(files.open(TEMPORARY_FILE));
            packed = stored;
            nextStep = () -> verify(writer, stored);
        } else if (file.position() + piece.remaining() >= segment.file.size()) {
            segment.incompressible = true;
            abandon();
        } else if (piece.remaining() > context.roomToRewrite(context.space())) {
            // The estimate may be wrong, so the next attempt waits for more room than this one had.
            segment.packedBytesEstimate =
                    Math.max(segment.packedBytesEstimate, 2 * (file.position() + piece.remaining()));
            abandon();
        } else {
            file.append(piece);
            if (file.position() - forcedBytes >= FORCE_BYTES) {
                file.force();
                forcedBytes = file.position();
            }
        }
    }

    private void verify(PackedWriter writer, PackedSegment stored) throws IOException {
        if (writer.verifyNext(stored)) {
            closeFiles();
            files.rename(TEMPORARY_FILE, SegmentFile.path(segment.number));
            nextStep = null;
            try {
                files.forceDirectory(SegmentFile.DIRECTORY);
                swap(writer.reader(files.open(SegmentFile.path(segment.number))));
            } catch (IOException e) {
                context.stopNode("segment " + segment.number + " could not be replaced with its packed form", e);
            }
        }
    }

    private void swap(PackedSegment replacement) {
        Files.ReadFile original = segment.file;
        segment.file = replacement;
        int[] pendingReplies = {shards.size()};
        shards.forEach(shard -> shard.replaceSegment(segment.number, replacement, () -> {
            if (--pendingReplies[0] == 0) {
                closeOriginal(original);
            }
        }));
    }

    private void closeOriginal(Files.ReadFile original) {
        try {
            original.close();
            onEnd.run();
        } catch (IOException e) {
            context.stopNode("the original of packed segment " + segment.number + " could not be closed", e);
        }
    }

    private void abandon() {
        cancel();
        onEnd.run();
    }

    /** Stops the work and deletes the temporary file. After the rename, there is nothing to undo. */
    void cancel() {
        nextStep = null;
        try {
            closeFiles();
            deleteTemporaryFile(files);
        } catch (IOException e) {
            LOG.warn("{} stays until the next segment is packed: {}", TEMPORARY_FILE, e.getMessage());
        }
    }

    private void closeFiles() throws IOException {
        Files.AppendFile openOutput = output;
        PackedSegment openPacked = packed;
        output = null;
        packed = null;
        if (openOutput != null) {
            openOutput.close();
        }
        if (openPacked != null) {
            openPacked.close();
        }
    }

    static void deleteTemporaryFile(Files files) throws IOException {
        if (files.exists(TEMPORARY_FILE)) {
            files.delete(TEMPORARY_FILE);
        }
    }
}
