package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.format.KeyId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("full")
class ScratchTableTest {
    /** With the smaller budget, every part is split again, and single rows exceed it. */
    @ParameterizedTest
    @ValueSource(longs = {4_000, 1 << 20})
    void keepsTheLastLineOfEachKeyAndColumn(long memoryBytes) throws IOException {
        Random random = new Random(memoryBytes);
        Map<KeyId, Map<Integer, ByteBuffer>> expected = new HashMap<>();
        Map<KeyId, Map<Integer, ByteBuffer>> actual = new HashMap<>();
        try (ScratchTable table = new ScratchTable(memoryBytes, replaced -> {})) {
            for (int i = 0; i < 20_000; i++) {
                byte[] name = {(byte) random.nextInt(random.nextBoolean() ? 1 : 256)};
                int kind = random.nextInt(4);
                KeyId key = new KeyId(new byte[] {1}, name, kind < 2 ? null : new byte[] {(byte) kind}, kind == 0);
                int column = random.nextInt(3);
                byte[] line = new byte[random.nextInt(i % 500 == 0 ? 50_000 : 400)];
                random.nextBytes(line);
                table.put(column, key, line);
                expected.computeIfAbsent(key, unused -> new HashMap<>()).put(column, ByteBuffer.wrap(line));
            }
            table.drain((key, row) -> {
                Map<Integer, ByteBuffer> cells = new HashMap<>();
                row.forEach((column, line) -> cells.put(column, ByteBuffer.wrap(line)));
                assertThat(actual.put(key, cells)).isNull();
            });
        }
        assertThat(actual).isEqualTo(expected);
    }
}
