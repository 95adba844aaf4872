package io.gramme.backup.format;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the objects of one cluster's backup. Every block is encrypted for its place, and names are never
 * reused, so decryption alone proves that an object is the one that a commit names.
 *
 * <p>A method that reads an object throws {@link DamagedObjectException} if it is missing or altered.
 */
public final class Repository {
    private final ObjectStore store;
    private final Executor downloads;
    private volatile BackupKey key;
    private @Nullable BackupKey lastUsedKey;
    private String cluster = "";

    private Repository(ObjectStore store, BackupKey key, Executor downloads) {
        this.store = store;
        this.key = key;
        this.downloads = downloads;
    }

    /**
     * Opens an existing backup, even one that has lost its marker.
     *
     * @param downloads runs the reads that may overlap
     * @throws BackupException if there is none, or the key is wrong
     */
    public static Repository open(ObjectStore store, BackupKey key, Executor downloads) throws IOException {
        Repository repository = new Repository(store, key, downloads);
        repository.cluster = repository.findCluster();
        return repository;
    }

    /** Opens a cluster's backup for writing, and creates it if the location has none. */
    public static Repository create(ObjectStore store, BackupKey key, Executor downloads, String cluster)
            throws IOException {
        if (isEmpty(store)) {
            Marker.write(store, key, cluster);
        }
        Repository repository = open(store, key, downloads);
        repository.requireCluster(cluster);
        return repository;
    }

    /** Whether the location has no trace of a backup. */
    public static boolean isEmpty(ObjectStore store) throws IOException {
        return store.list(ObjectStore.MARKER).isEmpty()
                && store.directories().stream().noneMatch(Names::isGeneration);
    }

    private String findCluster() throws IOException {
        try {
            String named = Marker.read(store, key);
            if (named != null) {
                return named;
            }
        } catch (DamagedObjectException e) {
            // The commits show whether the key or only the marker is at fault.
        }
        for (String generation : generations().descendingSet()) {
            NavigableMap<String, Long> commits = commits(generation);
            Commit commit = commits.isEmpty() ? null : tryCommit(commits.lastKey());
            if (commit != null) {
                return commit.cluster();
            }
        }
        throw new BackupException(
                isEmpty(store)
                        ? "there is no backup at " + location() + ": " + ObjectStore.MARKER
                                + " is missing; check the location, and that any volume is mounted"
                        : "the key file does not open the backup at " + location()
                                + "; use the key file with which that backup was started");
    }

    public void requireCluster(String expected) throws BackupException {
        if (!cluster.equals(expected)) {
            throw new BackupException(location() + " holds the backup of another cluster (" + cluster + ", not "
                    + expected + "); give each cluster its own location");
        }
    }

    /** Returns the fault of the marker, or {@code null} if it is intact. */
    public @Nullable String markerFault() throws IOException {
        try {
            return cluster.equals(Marker.read(store, key)) ? null : "is missing";
        } catch (DamagedObjectException e) {
            return "is damaged";
        }
    }

    /**
     * Checks that the location still holds this backup, and rewrites a missing or damaged marker.
     *
     * @return whether the marker was rewritten
     */
    public boolean repairMarker() throws IOException {
        if (markerFault() == null) {
            return false;
        }
        open(store, key, downloads).requireCluster(cluster);
        try {
            Marker.write(store, key, cluster);
            return true;
        } catch (StoreRefusedException e) {
            // A write-once store keeps a damaged marker. The commits identify the backup without it.
            if (store.list(ObjectStore.MARKER).isEmpty()) {
                throw e;
            }
            return false;
        }
    }

    /** Switches to a rotated key, unless it lacks one that this or another agent has used. */
    public void useKey(BackupKey rotated) throws IOException {
        requireUsedKey(rotated);
        open(store, rotated, downloads).requireNewestKey();
        synchronized (this) {
            requireUsedKey(rotated);
            key = rotated;
        }
    }

    private synchronized void requireUsedKey(BackupKey rotated) throws BackupException {
        if (lastUsedKey != null && !rotated.opensObjectsOf(lastUsedKey)) {
            throw lacksKey("the agent's newest objects");
        }
    }

    /** Refuses a key file from before a rotation, or from a separate one. The marker tests only the first key. */
    public void requireNewestKey() throws IOException {
        String commit = newestCommitIfKeyIsUnknown();
        if (commit != null) {
            throw lacksKey(commit);
        }
    }

    /** Whether the key file is outdated. If it is not, an object that names an unknown key is damaged. */
    public boolean lacksNewestKey() throws IOException {
        return newestCommitIfKeyIsUnknown() != null;
    }

    private @Nullable String newestCommitIfKeyIsUnknown() throws IOException {
        try {
            for (String generation : generations().descendingSet()) {
                if (lastCommit(generation) != null) {
                    break;
                }
            }
            return null;
        } catch (DamagedObjectException e) {
            return e.fault().equals(BackupKey.UNKNOWN_KEY) ? e.object() : null;
        }
    }

    private BackupException lacksKey(String objects) {
        return new BackupException("the key file lacks a key that the backup at " + location() + " uses for " + objects
                + "; put back the rotated file that has it, or else start a backup in a new location");
    }

    private synchronized BackupKey keyForWriting() {
        lastUsedKey = key;
        return key;
    }

    /** The id of the cluster whose backup this is. */
    public String cluster() {
        return cluster;
    }

    public String location() {
        return store.location();
    }

    /** Whether this is the store that a cluster's recorded location means; see {@link StoreId}. */
    public boolean isAt(String recorded) throws IOException {
        return StoreId.matches(recorded, store);
    }

    public Executor downloads() {
        return downloads;
    }

    public NavigableSet<String> generations() throws IOException {
        NavigableSet<String> names = new TreeSet<>(store.directories());
        names.removeIf(name -> !Names.isGeneration(name));
        return names;
    }

    /** The names and sizes of a generation's commits. */
    public NavigableMap<String, Long> commits(String generation) throws IOException {
        return list(Names.commitPrefix(generation));
    }

    /** The names and sizes of a generation's data and metadata objects. */
    public NavigableMap<String, Long> dataObjects(String generation) throws IOException {
        return list(Names.dataPrefix(generation));
    }

    private NavigableMap<String, Long> list(String prefix) throws IOException {
        NavigableMap<String, Long> objects = new TreeMap<>(store.list(prefix));
        objects.keySet().removeIf(name -> !Names.isObject(name));
        return objects;
    }

    /** Stores and deletes a small object. The id must be new, because a write-once store refuses an overwrite. */
    public void testWrite(String id) throws IOException {
        store.put(Names.writeTest(id), new byte[1]);
        try {
            store.delete(Names.writeTest(id));
        } catch (IOException e) {
            // Commits need no deletes, and a write-once store refuses them.
        }
    }

    public void putCommit(Commit commit) throws IOException {
        byte[] block = Encoding.encode(keyForWriting(), Encoding.JSON.writeValueAsBytes(commit), commit.name(), 0);
        WriteOnce.put(store, commit.name(), block, () -> readCommit(commit.name()));
    }

    public Commit readCommit(String name) throws IOException {
        return Encoding.JSON.readValue(Encoding.decode(key, get(name), name, 0), Commit.class);
    }

    /** A generation's first commit, if it can be read. */
    public @Nullable Commit firstCommit(String generation) throws IOException {
        NavigableMap<String, Long> names = list(Names.commit(generation, 1, ""));
        return names.isEmpty() ? null : tryCommit(names.firstKey());
    }

    /** A generation's last commit, if it has any. Unlike {@link #newestCommit}, it fails if that is unreadable. */
    public @Nullable Commit lastCommit(String generation) throws IOException {
        NavigableMap<String, Long> names = commits(generation);
        return names.isEmpty() ? null : readCommit(names.lastKey());
    }

    /** A generation's newest commit that can be read. It is only a lower bound, because it skips unreadable ones. */
    public @Nullable Commit newestCommit(String generation) throws IOException {
        for (String name : commits(generation).descendingKeySet()) {
            Commit commit = tryCommit(name);
            if (commit != null) {
                return commit;
            }
        }
        return null;
    }

    /**
     * The readable commits that share their sequence number with another. Two agents have written them, and one may be
     * newer than the commit with the highest number.
     */
    public List<Commit> forkedCommits(String generation) throws IOException {
        Map<Long, List<String>> bySequence = commits(generation).keySet().stream()
                .collect(Collectors.groupingBy(Names::sequenceOf, TreeMap::new, Collectors.toList()));
        List<Commit> forked = new ArrayList<>();
        for (List<String> names : bySequence.values()) {
            for (String name : names.size() > 1 ? names : List.<String>of()) {
                Commit commit = tryCommit(name);
                if (commit != null) {
                    forked.add(commit.withoutParts());
                }
            }
        }
        return forked;
    }

    private @Nullable Commit tryCommit(String name) throws IOException {
        try {
            return readCommit(name);
        } catch (DamagedObjectException e) {
            return null;
        }
    }

    /** Stores bucket settings, index definitions and tokens. A repeated call stores an equivalent object. */
    public DataObject putMetadata(String name, JsonNode metadata) throws IOException {
        byte[] block = Encoding.encode(keyForWriting(), Encoding.JSON.writeValueAsBytes(metadata), name, 0);
        DataObject object = new DataObject(name, 1, new int[] {block.length});
        WriteOnce.put(store, name, block, () -> readMetadata(object));
        return object;
    }

    /** Returns an object with the members {@code buckets} and {@code tokens}, as the cluster reported them. */
    public JsonNode readMetadata(DataObject object) throws IOException {
        return Encoding.JSON.readTree(Encoding.decode(key, get(object.name()), object.name(), 0));
    }

    /** Stores entries. A repeated call stores an equivalent object. */
    public DataObject putData(String name, DataBuffer buffer) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int[] lengths = new int[buffer.blocks().size()];
        long slots = 0;
        for (Map.Entry<Integer, ByteArrayOutputStream> slot : buffer.blocks().entrySet()) {
            byte[] block = Encoding.encode(keyForWriting(), slot.getValue().toByteArray(), name, bytes.size());
            bytes.writeBytes(block);
            lengths[Long.bitCount(slots)] = block.length;
            slots |= 1L << slot.getKey();
        }
        DataObject object = new DataObject(name, slots, lengths);
        byte[] data = bytes.toByteArray();
        WriteOnce.put(store, name, data, () -> download(object, null).read(0, entry -> {}));
        return object;
    }

    /** Blocks that have been downloaded, and not yet decrypted. */
    @FunctionalInterface
    public interface Download {
        void read(long untilMillis, EntrySink sink) throws IOException;
    }

    /** Downloads a data object, or only the block with one bucket. */
    public Download download(DataObject object, byte @Nullable [] bucket) throws IOException {
        int first = bucket == null ? 0 : object.blockOf(bucket);
        if (first < 0) {
            return (untilMillis, sink) -> {};
        }
        int end = bucket == null ? object.lengths().length : first + 1;
        long start = object.offsetOf(first);
        int length = Math.toIntExact(object.offsetOf(end) - start);
        byte[] bytes = get(object.name(), start, length);
        return (untilMillis, sink) -> {
            EntrySink selected = entry -> {
                if (bucket == null || Arrays.equals(bucket, entry.key().bucket())) {
                    sink.accept(entry);
                }
            };
            for (int i = first; i < end; i++) {
                int from = (int) (object.offsetOf(i) - start);
                byte[] block = Arrays.copyOfRange(bytes, from, from + object.lengths()[i]);
                DataBuffer.parse(Encoding.decode(key, block, object.name(), start + from), untilMillis, selected);
            }
        };
    }

    private byte[] get(String name) throws IOException {
        try {
            return store.get(name);
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException(name, "is missing");
        }
    }

    private byte[] get(String name, long offset, int length) throws IOException {
        try {
            byte[] bytes = store.get(name, offset, length);
            if (bytes.length < length) {
                throw new DamagedObjectException(name, "is truncated");
            }
            return bytes;
        } catch (NoSuchFileException e) {
            throw new DamagedObjectException(name, "is missing");
        }
    }

    /** Deletes a generation from its newest commit backwards, so that an interruption leaves an intact chain. */
    public void delete(String generation) throws IOException {
        for (String name : commits(generation).descendingKeySet()) {
            store.delete(name);
        }
        for (String name : List.copyOf(dataObjects(generation).keySet())) {
            store.delete(name);
        }
    }
}
