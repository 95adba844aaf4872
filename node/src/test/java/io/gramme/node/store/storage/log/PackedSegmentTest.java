package io.gramme.node.store.storage.log;

import static io.gramme.node.store.storage.log.PackedLayout.BLOCK_BYTES;
import static io.gramme.node.store.storage.log.PackedLayout.CHECKSUM_BYTES;
import static io.gramme.node.store.storage.log.PackedLayout.HEADER_BYTES;
import static io.gramme.node.store.storage.log.PackedSample.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.sim.DiskFaults;
import io.gramme.node.base.runtime.sim.SimFiles;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The format of packed segments under damage. {@code -Dpacked.rounds=N} sets the rounds of the fuzz test. */
class PackedSegmentTest {
    private static final int BLOCKS = 20;
    private static final int ROUNDS = Integer.getInteger("packed.rounds", 600);
    private static PackedSample sample;

    private final PackedSample.CountingCodec codec = new PackedSample.CountingCodec();
    private final DecoderCache decoders = new DecoderCache(codec, 2);

    PackedSegmentTest() throws IOException {}

    @BeforeAll
    static void pack() throws IOException {
        sample = PackedSample.of(BLOCKS);
        assertThat(sample.layout().dictionaryBytes()).isPositive();
    }

    /** Returns the blocks that are reported as corrupt, after checking that all others have their original bytes. */
    private List<Integer> corruptBlocks(byte[] content) throws IOException {
        List<Integer> corrupt = new ArrayList<>();
        try (Files.ReadFile file = PackedSample.open(content, decoders)) {
            assertThat(file).isInstanceOf(PackedSegment.class);
            for (int block = 0; block < BLOCKS; block++) {
                try {
                    assertThat(file.load((long) block * BLOCK_BYTES, BLOCK_BYTES))
                            .isEqualTo(sample.original(block * BLOCK_BYTES, BLOCK_BYTES));
                } catch (PackedSegment.CorruptException e) {
                    corrupt.add(block);
                }
            }
        }
        return corrupt;
    }

    private static byte[] overwritten(int position, int length) {
        byte[] content = sample.packed().clone();
        Arrays.fill(content, position, position + length, (byte) 0x5a);
        return content;
    }

    @Test
    void returnsTheOriginalBytesOfAnyRange() throws IOException {
        PackedSample large = PackedSample.of(150);
        Random random = new Random(1);
        try (Files.ReadFile file = PackedSample.open(large.packed(), decoders)) {
            assertThat(large.packed().length).isLessThan(large.original().length / 4);
            assertThat(file.size()).isEqualTo(large.original().length);
            for (int i = 0; i < 300; i++) {
                int position = random.nextInt(large.original().length);
                int length = random.nextInt(1 << random.nextInt(19));
                ByteBuffer into = ByteBuffer.allocateDirect(length + 3).position(3);
                int count = file.read(position, into);
                assertThat(into.slice(3, count)).isEqualTo(large.original(position, length));
                assertThat(into.position()).isEqualTo(3 + count);
            }
            assertThat(file.read(file.size() + 1, ByteBuffer.allocate(10))).isZero();
        }
    }

    @Test
    void oneDamagedCopyOfTheHeaderDictionaryOrTableLosesNothing() throws IOException {
        int dictionaryBytes = sample.layout().dictionaryBytes();
        int tableBytes = sample.layout().tableBytes();

        assertThat(corruptBlocks(overwritten(0, HEADER_BYTES + dictionaryBytes)))
                .isEmpty();
        assertThat(corruptBlocks(overwritten(sample.tablePosition(0), tableBytes + dictionaryBytes)))
                .isEmpty();
        assertThat(corruptBlocks(overwritten(sample.tablePosition(1), tableBytes + HEADER_BYTES)))
                .isEmpty();
    }

    @Test
    void aTableEntryThatPointsToAnotherBlockIsDetected() throws IOException {
        byte[] content = sample.packed().clone();
        for (int copy = 0; copy < PackedLayout.COPIES; copy++) {
            // Blocks 3 and 4 are raw, so they have the same length.
            ByteBuffer.wrap(content)
                    .putInt(sample.tablePosition(copy) + 3 * Integer.BYTES, sample.blockPosition(4))
                    .putInt(sample.tablePosition(copy) + 4 * Integer.BYTES, sample.blockPosition(5));
        }

        assertThat(corruptBlocks(content)).containsExactly(3);
    }

    @Test
    void damageAtTheEndOrATruncationLosesOnlyTheBlocksThatItCovers() throws IOException {
        int tables = sample.tablePosition(0);
        int lastButOne = sample.blockPosition(BLOCKS - 2) + 10;

        assertThat(corruptBlocks(overwritten(tables, sample.packed().length - tables)))
                .isEmpty();
        assertThat(corruptBlocks(overwritten(lastButOne, sample.packed().length - lastButOne)))
                .containsExactly(BLOCKS - 2, BLOCKS - 1);
        assertThat(corruptBlocks(Arrays.copyOf(sample.packed(), sample.packed().length - Integer.BYTES)))
                .isEmpty();
        assertThat(corruptBlocks(Arrays.copyOf(sample.packed(), lastButOne))).containsExactly(BLOCKS - 2, BLOCKS - 1);
    }

    @Test
    void aDamagedBlockAffectsNoOther() throws IOException {
        assertThat(corruptBlocks(overwritten(sample.blockPosition(3) + 100, 8))).containsExactly(3);
        assertThat(corruptBlocks(overwritten(sample.blockPosition(9) + 100, 8))).containsExactly(9);
    }

    @Test
    void aFailedReadIsNotReportedAsCorruption() throws IOException {
        SimFiles files = SimFiles.empty();
        Files.ReadFile file = PackedSample.open(files, overwritten(sample.tablePosition(1), 8), decoders);
        files.inject(new DiskFaults() {
            @Override
            public boolean failsRead(String path, long position) {
                return position == sample.tablePosition(0);
            }
        });

        assertThatThrownBy(() -> file.load(0, 10))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(PackedSegment.CorruptException.class);
    }

    @Test
    void changedBytesGiveTheOriginalOrADamageReportAndNoLargeAllocation() throws IOException {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        corruptBlocks(overwritten(sample.blockPosition(1), 8));
        int unharmed = 0;
        for (int seed = 0; seed < ROUNDS; seed++) {
            byte[] content = damage(new Random(seed));
            long allocatedBytes = threads.getCurrentThreadAllocatedBytes();
            try {
                unharmed += corruptBlocks(content).isEmpty() ? 1 : 0;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            assertThat(threads.getCurrentThreadAllocatedBytes() - allocatedBytes)
                    .as("seed %s", seed)
                    .isLessThan(16 << 20);
        }
        assertThat(unharmed).isBetween(ROUNDS / 20, ROUNDS - ROUNDS / 20);
    }

    /** Damages anything but the first header. Some changes give both copies of the table the same wrong entry. */
    private static byte[] damage(Random random) {
        byte[] content = sample.packed().clone();
        ByteBuffer bytes = ByteBuffer.wrap(content);
        for (int changes = 1 + random.nextInt(3); changes > 0; changes--) {
            int position = HEADER_BYTES + random.nextInt(content.length - HEADER_BYTES);
            int length = Math.min(content.length - position, 1 + random.nextInt(600));
            int entry = random.nextInt(BLOCKS + 1) * Integer.BYTES;
            int offset = random.nextInt() >> random.nextInt(20);
            switch (random.nextInt(6)) {
                case 0 -> content[position] ^= (byte) (1 << random.nextInt(8));
                case 1 -> Arrays.fill(content, position, position + length, (byte) -random.nextInt(2));
                case 2 -> System.arraycopy(content, random.nextInt(content.length - length), content, position, length);
                case 3 -> bytes.putInt(sample.tablePosition(random.nextInt(2)) + entry, offset);
                case 4 ->
                    bytes.putInt(sample.tablePosition(0) + entry, offset)
                            .putInt(sample.tablePosition(1) + entry, offset);
                default -> content[content.length - 1 - random.nextInt(200)] ^= (byte) (1 + random.nextInt(255));
            }
        }
        return random.nextInt(20) == 0 ? Arrays.copyOf(content, content.length + random.nextInt(200) - 100) : content;
    }

    @Test
    void aForgedBlockWithACorrectChecksumNeverOverflowsOrThrowsOtherwise() throws IOException {
        int start = sample.blockPosition(9) + CHECKSUM_BYTES;
        int length = sample.blockPosition(10) - start;
        int rejected = 0;
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            byte[] content = sample.packed().clone();
            content[start + random.nextInt(seed % 2 == 0 ? 16 : length)] ^= (byte) (1 + random.nextInt(255));
            ByteBuffer.wrap(content)
                    .putInt(start - CHECKSUM_BYTES, sample.layout().blockChecksum(9, content, start, length));
            try (Files.ReadFile file = PackedSample.open(content, decoders)) {
                // The checksums of the frames inside detect what the decoder accepts.
                assertThat(file.load(9L * BLOCK_BYTES, 2 * BLOCK_BYTES).position(BLOCK_BYTES))
                        .isEqualTo(sample.original(10 * BLOCK_BYTES, BLOCK_BYTES));
            } catch (PackedSegment.CorruptException e) {
                rejected++;
            }
        }
        assertThat(rejected).isPositive();
    }

    private static byte[] withHeaders(PackedLayout layout) {
        byte[] content = sample.packed().clone();
        ByteBuffer.wrap(content)
                .put(0, layout.encode().array())
                .put(content.length - HEADER_BYTES, layout.encode().array());
        return content;
    }

    @Test
    void aFileWithForgedLengthsInBothHeadersHasNoFramesAndIsNotPackedAgain() throws IOException {
        for (PackedLayout forged : List.of(
                new PackedLayout(1, SEGMENT, Integer.MAX_VALUE, 0, 0),
                new PackedLayout(1, SEGMENT, -1, 0, 0),
                new PackedLayout(1, SEGMENT, 1, Integer.MAX_VALUE, 0),
                new PackedLayout(1, SEGMENT, 1, -1, 0),
                new PackedLayout(1, SEGMENT + 1, 1, 0, 0))) {
            Files.ReadFile file = PackedSample.open(withHeaders(forged), decoders);

            assertThat(file).as("%s", forged).isNotInstanceOf(PackedSegment.class);
            assertThat(new SegmentWalk(file, SEGMENT, 0, SegmentWalk.ExpectedEnd.SEALED, 0)
                            .walk(frame -> {})
                            .damage())
                    .hasSize(1);
            assertThatThrownBy(() -> new PackedWriter(file, SEGMENT, decoders))
                    .hasMessageContaining("its first frame is damaged");
        }
    }

    @Test
    void aValueAtTheEndOfAnUnsealedSegmentIsNotMistakenForAHeader() throws IOException {
        byte[] content = sample.original().clone();
        ByteBuffer.wrap(content)
                .put(content.length - HEADER_BYTES, sample.layout().encode().array());

        assertThat(PackedSample.open(content, decoders)).isNotInstanceOf(PackedSegment.class);
    }

    @Test
    void refusesANewerFormat() {
        assertThatThrownBy(() -> PackedSample.open(withHeaders(new PackedLayout(2, SEGMENT, 1, 0, 0)), decoders))
                .hasMessageContaining("log/0000000007.seg is packed in format 2, this version reads 1");
    }

    @Test
    void keepsABoundedNumberOfDecodersAndNoneOfAClosedFile() throws IOException {
        List<Files.ReadFile> files = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            files.add(PackedSample.open(sample.packed(), decoders));
        }
        for (int i = 0; i < 20; i++) {
            assertThat(files.get(i % 5).load(50, 100)).isEqualTo(sample.original(50, 100));
        }
        assertThat(codec.openDecoders).hasValue(2);

        for (Files.ReadFile file : files) {
            file.close();
            assertThatThrownBy(() -> file.load(0, 1)).isInstanceOf(IOException.class);
        }
        assertThat(codec.openDecoders).hasValue(0);
    }
}
