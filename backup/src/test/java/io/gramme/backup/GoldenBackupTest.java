package io.gramme.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.catalog.RestorePoint;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Entry;
import io.gramme.backup.format.KeyId;
import io.gramme.backup.format.Repository;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** Reads a backup of format 1 that a real agent made of a real node. Never regenerate it. */
class GoldenBackupTest {
    private static final long BEFORE_DELETE_MILLIS = 1_798_594_362_446L;

    private final Repository repository;
    private final Catalog catalog;

    GoldenBackupTest() throws IOException {
        MemoryStore store = new MemoryStore();
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("/golden/backup-format-1.zip"))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                store.objects.put(file.getName().replace("backup/", ""), zip.readAllBytes());
            }
        }
        BackupKey key = BackupKey.parse(new String(store.objects.remove("backup.key"), UTF_8), "backup.key");
        repository = Repository.open(store, key, Runnable::run);
        catalog = new Catalog(repository);
    }

    private Map<String, String> read(RestorePoint point, String bucket) throws IOException {
        Map<String, String> state = new TreeMap<>();
        point.read(
                repository,
                bucket == null ? null : bucket.getBytes(UTF_8),
                entry -> state.compute(name(entry.key()), (name, old) -> describe(entry)),
                bytes -> {});
        return state;
    }

    private static String name(KeyId key) {
        return new String(key.bucket(), UTF_8) + "/" + new String(key.key(), ISO_8859_1)
                + (key.sort() == null ? "" : "/" + new String(key.sort(), UTF_8)) + (key.strong() ? " strong" : "");
    }

    private static String describe(Entry entry) {
        try {
            List<String> values = new ObjectMapper()
                    .readTree(entry.line())
                    .path("siblings")
                    .valueStream()
                    .map(sibling ->
                            sibling.path(sibling.has("text") ? "text" : "value").asText())
                    .toList();
            return values.isEmpty() ? null : String.join(" ", values);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void readsEveryKindOfKey() throws IOException {
        assertThat(read(catalog.latest(), null))
                .isEqualTo(Map.of(
                        "cart/alice", "apples pears",
                        "cart/ÿ", "binary",
                        "orders/alice/1", "first",
                        "profiles/alice", "3",
                        "stock/apples strong", "7"));
        assertThat(catalog.highestToken()).isEqualTo(117_872_680_453_341_184L);
        assertThat(catalog.latest().readBuckets(repository).findValuesAsText("siblings"))
                .containsExactly("merge");
        assertThat(repository.markerFault()).isNull();
        assertThat(catalog.examine(object -> true)).singleElement().matches(generation -> !generation.isDamaged());
    }

    @Test
    void readsOneBucketAtAnEarlierTime() throws IOException {
        RestorePoint point = catalog.at(BEFORE_DELETE_MILLIS, false);

        assertThat(point.completeMillis()).isEqualTo(BEFORE_DELETE_MILLIS - 891);
        assertThat(read(point, "cart")).hasSize(3).containsEntry("cart/bob", "plums");
    }
}
