package io.gramme.backup;

import io.gramme.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A store in memory, with a hook around each operation. */
final class MemoryStore implements ObjectStore {
    final TreeMap<String, byte[]> objects = new TreeMap<>();
    Hook hook = (operation, name) -> {};
    long bytesRead;

    /** The operations are get, list, delete, put and, once a put has taken effect, stored. */
    interface Hook {
        void before(String operation, String name) throws IOException;
    }

    MemoryStore copy() {
        MemoryStore copy = new MemoryStore();
        copy.objects.putAll(objects);
        return copy;
    }

    @Override
    public String location() {
        return "memory";
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        hook.before("put", name);
        objects.put(name, bytes);
        hook.before("stored", name);
    }

    @Override
    public byte[] get(String name) throws IOException {
        return get(name, 0, Integer.MAX_VALUE);
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        hook.before("get", name);
        byte[] bytes = objects.get(name);
        if (bytes == null) {
            throw new NoSuchFileException(name);
        }
        byte[] part = Arrays.copyOfRange(
                bytes, (int) Math.min(offset, bytes.length), (int) Math.min(offset + length, bytes.length));
        bytesRead += part.length;
        return part;
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        hook.before("list", prefix);
        SortedMap<String, Long> sizes = new TreeMap<>();
        objects.subMap(prefix, prefix + Character.MAX_VALUE)
                .forEach((name, bytes) -> sizes.put(name, (long) bytes.length));
        return sizes;
    }

    @Override
    public List<String> directories() throws IOException {
        hook.before("list", "");
        return objects.keySet().stream()
                .filter(name -> name.contains("/"))
                .map(name -> name.substring(0, name.indexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public void delete(String name) throws IOException {
        hook.before("delete", name);
        objects.remove(name);
    }
}
