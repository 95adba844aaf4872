package io.gramme.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.SortedMap;

/**
 * Named byte arrays. Names are relative to the location, with {@code /} between their parts. Every call ends within a
 * bounded time, and a failure's message names the cause for an operator. An incomplete download or list is a failure,
 * never a shorter result.
 */
public interface ObjectStore extends Closeable {
    /** The object that identifies a backup. A directory without it may be an empty mount point, and refuses writes. */
    String MARKER = "gramme-backup.json";

    /** The location as a user would give it, without credentials. */
    String location();

    /** Whether a location names this store. */
    default boolean isAt(String location) throws IOException {
        return location.equals(location());
    }

    /**
     * Stores an object durably and atomically, and replaces one of the same name. A failed put may still happen.
     *
     * @throws StoreRefusedException also if a write-once store has other bytes under this name
     */
    void put(String name, byte[] bytes) throws IOException;

    /** @throws NoSuchFileException only if the store certainly has no such object */
    byte[] get(String name) throws IOException;

    /**
     * Returns a part of an object, which is shorter than {@code length}, or empty, if the object ends before.
     *
     * @throws NoSuchFileException only if the store certainly has no such object
     */
    byte[] get(String name, long offset, int length) throws IOException;

    /** The names and sizes of the objects in one directory, such as {@code a/b/}, or {@code a/b/c} for a prefix. */
    SortedMap<String, Long> list(String prefix) throws IOException;

    /** The names of the top-level directories that contain objects, in any order. */
    List<String> directories() throws IOException;

    /** Deletes an object if it exists. */
    void delete(String name) throws IOException;

    @Override
    default void close() {}
}
