package io.gramme.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.KeyName;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DuplicatesTest {
    /** The naive model keeps all names. With room for one of 300 keys, the parts are split again. */
    @ParameterizedTest
    @ValueSource(longs = {300, 1_000, ScratchTable.MEMORY_BYTES})
    void flagsExactlyTheRecordsThatALaterOneSupersedes(long memoryBytes) throws IOException {
        Random random = new Random(memoryBytes);
        List<KeyName> names = new ArrayList<>();
        try (Duplicates duplicates = new Duplicates(memoryBytes)) {
            for (int i = 0; i < 1_000; i++) {
                KeyName plain = new KeyName(random.nextBoolean() ? "b" : "b/k", "k" + random.nextInt(50), null, false);
                names.add(List.of(plain, plain.asStrong(), plain.withSort("k1")).get(random.nextInt(3)));
                duplicates.add(names.get(i));
            }
            InputStream superseded = duplicates.find();
            for (int i = 0; i < names.size(); i++) {
                assertThat(superseded.read() > 0).as("record %d", i).isEqualTo(names.lastIndexOf(names.get(i)) > i);
            }
        }
    }
}
