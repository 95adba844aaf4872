package io.gramme.backup.store;

import static io.gramme.backup.store.ObjectStore.MARKER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.Stores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a directory must do beyond the contract of all stores, and which locations name one. */
class DirectoryStoreIT {
    private static final S3Settings NO_S3 = new S3Settings(null, null, null, false, Map.of());
    private static final byte[] BYTES = {1, 2, 3};

    @TempDir
    Path directory;

    private static ObjectStore create(Path root) throws IOException {
        ObjectStore store = new DirectoryStore(root);
        store.put(MARKER, BYTES);
        return store;
    }

    @Test
    void refusesToUseTheMountPointOfAnAbsentVolume() throws IOException {
        Path mountPoint = directory.resolve("mnt");
        ObjectStore store = create(mountPoint);
        store.put("g/data/a", BYTES);
        Files.move(mountPoint, directory.resolve("unmounted"));
        Files.createDirectory(mountPoint);

        assertThatThrownBy(() -> store.put("g/data/b", BYTES)).hasMessageContaining("volume is mounted");
        assertThatThrownBy(() -> store.delete("g/data/a")).hasMessageContaining("volume is mounted");
        assertThatThrownBy(() -> store.get("g/data/a"))
                .isExactlyInstanceOf(IOException.class)
                .hasMessageContaining("volume is mounted");
        assertThat(mountPoint).isEmptyDirectory();

        Files.delete(mountPoint);
        Files.move(directory.resolve("unmounted"), mountPoint);
        store.put("g/data/b", BYTES);
        assertThat(store.list("g/data/")).containsOnlyKeys("g/data/a", "g/data/b");
    }

    /** A loop of links stands in for a stale handle or an I/O error. */
    @Test
    void doesNotOverlookADirectoryWhoseAttributesCannotBeRead() throws IOException {
        ObjectStore store = create(directory);
        Files.createSymbolicLink(directory.resolve("g"), Path.of("g"));

        assertThat(store.directories()).containsExactly("g");
        assertThatThrownBy(() -> store.list("g/commits/")).hasMessageContaining("cannot list");
    }

    @Test
    void createsTheRootOnlyForTheMarker() throws IOException {
        ObjectStore store = new DirectoryStore(directory.resolve("a/b"));

        assertThat(store.list(MARKER)).isEmpty();
        assertThat(store.directories()).isEmpty();
        assertThatThrownBy(() -> store.put("g/data/a", BYTES)).isExactlyInstanceOf(IOException.class);
        assertThat(directory).isEmptyDirectory();

        store.put(MARKER, BYTES);
        assertThat(directory.resolve("a/b").resolve(MARKER)).hasBinaryContent(BYTES);
    }

    @Test
    void readsABackupThatHasLostItsMarker() throws IOException {
        ObjectStore store = create(directory);
        store.put("g/data/a", BYTES);
        store.delete(MARKER);

        assertThat(store.get("g/data/a")).isEqualTo(BYTES);
        assertThatThrownBy(() -> store.get("g/data/b")).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void hidesTemporaryFilesAndDeletesOnlyAbandonedOnes() throws IOException {
        ObjectStore store = create(directory);
        FileTime old = FileTime.from(Instant.now().minus(DirectoryStore.ABANDONED_AFTER.multipliedBy(2)));
        Path abandoned = Files.write(directory.resolve(DirectoryStore.TEMPORARY + "1"), BYTES);
        Path inProgress = Files.write(directory.resolve(DirectoryStore.TEMPORARY + "2"), BYTES);
        Files.setLastModifiedTime(abandoned, old);
        Files.setLastModifiedTime(directory.resolve(MARKER), old);

        store.put("g/data/a", BYTES);

        assertThat(store.list("")).containsOnlyKeys(MARKER);
        assertThat(abandoned).doesNotExist();
        assertThat(inProgress).exists();
    }

    @Test
    void removesEmptyDirectories() throws IOException {
        ObjectStore store = create(directory);
        store.put("g/data/a", BYTES);
        store.delete("g/data/a");
        Files.createDirectories(directory.resolve("h/data"));

        assertThat(directory.resolve("g")).doesNotExist();
        assertThat(store.directories()).isEmpty();
    }

    @Test
    void leavesNoTemporaryFileAfterAFailedPut() throws IOException {
        ObjectStore store = create(directory);
        Files.write(directory.resolve("g"), BYTES);

        assertThatThrownBy(() -> store.put("g/data/a", BYTES)).hasMessageContaining("cannot write g/data/a");
        assertThat(directory.toFile().list()).containsExactlyInAnyOrder(MARKER, "g");
    }

    /** {@code build/try-stores} mounts a disk of 1 MiB. */
    @Test
    @EnabledIfEnvironmentVariable(named = "TEST_SMALL_DISK", matches = ".+")
    void reportsAFullDiskAndKeepsTheOldObject() throws IOException {
        ObjectStore store = create(Path.of(System.getenv("TEST_SMALL_DISK")));
        store.put("g/data/a", BYTES);

        assertThatThrownBy(() -> store.put("g/data/a", new byte[2 << 20])).hasMessageContaining("no space is left");
        assertThat(store.get("g/data/a")).isEqualTo(BYTES);
        store.put("g/data/b", new byte[1 << 19]);
    }

    @Test
    void staysInsideItsRoot() throws IOException {
        ObjectStore store = create(directory.resolve("root"));
        Path outside = Files.write(directory.resolve("outside"), BYTES);

        assertThatThrownBy(() -> store.delete("../outside")).hasMessageContaining("is not the name of an object");
        assertThat(outside).exists();
    }

    @Test
    void normalizesTheLocation() throws IOException {
        String expected = directory.resolve("my backup").toString();
        for (String location : new String[] {
            directory + "/x/../my backup/", "file://" + expected, "FILE://" + expected.replace(" ", "%20")
        }) {
            assertThat(Stores.open(location, NO_S3).location()).isEqualTo(expected);
        }
        assertThat(Stores.open("./a:b", NO_S3).location())
                .isEqualTo(Path.of("a:b").toAbsolutePath().toString());
        assertThat(Stores.open("~/b", NO_S3).location()).isEqualTo(System.getProperty("user.home") + "/b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gs://acme/prod", "https://example.org/acme", "host:/backup", " ", "pom.xml"})
    void namesTheValidLocationsForAnyOther(String location) {
        assertThatThrownBy(() -> Stores.open(location, NO_S3))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("give a directory or s3://BUCKET/PREFIX");
    }
}
