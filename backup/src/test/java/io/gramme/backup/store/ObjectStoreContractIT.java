package io.gramme.backup.store;

import static io.gramme.backup.store.ObjectStore.MARKER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.Stores;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** What every store must do. It tests a directory, or the server that {@code build/with-s3} has started. */
@Timeout(120)
class ObjectStoreContractIT {
    private static final String ENDPOINT = System.getenv("TEST_S3_ENDPOINT");

    @TempDir
    Path directory;

    private String location;
    private ObjectStore store;

    @BeforeEach
    void open() throws IOException {
        location = (ENDPOINT == null ? directory : "s3://backups") + "/" + UUID.randomUUID() + "/a b+ü";
        store = Stores.open(location, settings("test", System.getenv("TEST_S3_SECRET_ACCESS_KEY")));
        store.put(MARKER, new byte[2]);
    }

    private static S3Settings settings(String region, String secret) {
        if (ENDPOINT == null) {
            return new S3Settings(null, null, null, false, Map.of());
        }
        assertThat(ENDPOINT).startsWith("http://127.0.0.1:");
        Map<String, String> keys =
                Map.of("AWS_ACCESS_KEY_ID", System.getenv("TEST_S3_ACCESS_KEY_ID"), "AWS_SECRET_ACCESS_KEY", secret);
        return new S3Settings(URI.create(ENDPOINT), region, null, false, keys);
    }

    @AfterEach
    void close() throws IOException {
        store.close();
    }

    @Test
    void returnsWhatWasLastPut() throws IOException {
        for (int size : new int[] {9 << 20, 1, 0}) {
            store.put("g/data/a", bytes(size));
            assertThat(Arrays.equals(store.get("g/data/a"), bytes(size))).isTrue();
        }
        assertThat(store.location()).isEqualTo(location);
    }

    @Test
    void shortensARangeThatPassesTheEnd() throws IOException {
        store.put("g/data/a", new byte[] {0, 1, 2, 3, 4});
        store.put("g/data/empty", new byte[0]);

        assertThat(store.get("g/data/a", 1, 3)).containsExactly(1, 2, 3);
        assertThat(store.get("g/data/a", 3, 100)).containsExactly(3, 4);
        assertThat(store.get("g/data/a", 2, 0)).isEmpty();
        assertThat(store.get("g/data/a", 5, 1)).isEmpty();
        assertThat(store.get("g/data/a", 500, 1)).isEmpty();
        assertThat(store.get("g/data/empty", 0, 1)).isEmpty();
    }

    @Test
    void reportsAMissingObject() {
        assertThatThrownBy(() -> store.get("g/data/a")).isInstanceOf(NoSuchFileException.class);
        assertThatThrownBy(() -> store.get("g/data/a", 7, 1)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void listsOneDirectoryByPrefix() throws IOException {
        for (String name : List.of("g/commits/01-a", "g/commits/01-bb", "g/commits/02-a", "g/data/a", "h/data/a")) {
            store.put(name, bytes(name.length()));
        }

        assertThat(store.list("g/commits/01-")).isEqualTo(Map.of("g/commits/01-a", 14L, "g/commits/01-bb", 15L));
        assertThat(store.list("g/data/")).containsOnlyKeys("g/data/a");
        assertThat(store.list("")).containsOnlyKeys(MARKER);
        assertThat(store.list(MARKER)).containsOnlyKeys(MARKER);
        assertThat(store.list("i/data/")).isEmpty();
        assertThat(store.directories()).containsExactlyInAnyOrder("g", "h");
    }

    @Test
    void doesNotSeeALocationWhoseNameIsLonger() throws IOException {
        store.put("g/data/a", bytes(1));
        String shorter = location.substring(0, location.length() - 1);

        try (ObjectStore other = Stores.open(shorter, settings("test", System.getenv("TEST_S3_SECRET_ACCESS_KEY")))) {
            assertThat(other.list("")).isEmpty();
            assertThat(other.directories()).isEmpty();
            assertThatThrownBy(() -> other.get(MARKER)).isInstanceOf(NoSuchFileException.class);
        }
    }

    @Test
    void forgetsADirectoryWithItsLastObject() throws IOException {
        store.put("g/data/a", bytes(1));
        store.put("g/commits/a", bytes(1));

        store.delete("g/data/a");
        store.delete("g/data/a");
        assertThat(store.directories()).containsExactly("g");
        store.delete("g/commits/a");

        assertThat(store.list("g/commits/")).isEmpty();
        assertThat(store.directories()).isEmpty();
    }

    @Test
    void storesListsAndReadsMoreThanAPageOfObjectsInParallel() throws Exception {
        Map<String, Long> expected = new TreeMap<>();
        List<Callable<Boolean>> roundTrips = new ArrayList<>();
        for (int i = 1; i <= 1_050; i++) {
            String name = "g/data/" + i;
            byte[] bytes = bytes(i);
            expected.put(name, (long) i);
            roundTrips.add(() -> {
                store.put(name, bytes);
                return Arrays.equals(store.get(name), bytes);
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(32);
        try {
            for (Future<Boolean> same : threads.invokeAll(roundTrips)) {
                assertThat(same.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }

        assertThat(store.list("g/data/")).isEqualTo(expected);
    }

    @Test
    @EnabledIfEnvironmentVariable(named = "TEST_S3_ENDPOINT", matches = ".+")
    void namesAMissingBucketAndAWrongSecret() throws IOException {
        try (ObjectStore noBucket =
                        Stores.open("s3://absent", settings("test", System.getenv("TEST_S3_SECRET_ACCESS_KEY")));
                ObjectStore wrongSecret = Stores.open(location, settings("test", "wrong"))) {
            assertThatThrownBy(() -> noBucket.get(MARKER))
                    .isExactlyInstanceOf(StoreRefusedException.class)
                    .hasMessageContaining("the bucket does not exist");
            assertThatThrownBy(() -> noBucket.list("")).hasMessageContaining("the bucket does not exist");
            assertThatThrownBy(() -> wrongSecret.get("g/data/a"))
                    .isExactlyInstanceOf(StoreRefusedException.class)
                    .hasMessageContaining("check the credentials");
            assertThatThrownBy(() -> wrongSecret.put("g/data/a", bytes(9 << 20)))
                    .hasMessageContaining("check the credentials");
        }
    }

    @Test
    @EnabledIfEnvironmentVariable(named = "TEST_S3_SERVER", matches = "garage")
    void namesAWrongRegionAndAFullBucket() throws IOException {
        String secret = System.getenv("TEST_S3_SECRET_ACCESS_KEY");
        try (ObjectStore wrongRegion = Stores.open(location, settings("elsewhere", secret));
                ObjectStore small = Stores.open("s3://small", settings("test", secret))) {
            assertThatThrownBy(() -> wrongRegion.list("")).hasMessageContaining("the region is wrong");
            assertThatThrownBy(() -> small.put("g/data/a", bytes(2 << 20))).hasMessageContaining("quota is reached");
        }
    }

    private static byte[] bytes(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return bytes;
    }
}
