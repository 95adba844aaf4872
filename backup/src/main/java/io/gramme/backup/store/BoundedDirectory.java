package io.gramme.backup.store;

import io.gramme.common.text.Units;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A {@link DirectoryStore} whose calls end after a timeout, even on a hung mount. Each call runs on another thread,
 * which is abandoned if it blocks. That thread is never interrupted, because interrupting a file channel waits for the
 * blocked system call.
 */
public final class BoundedDirectory implements ObjectStore {
    /** Bounds the threads and the memory of blocked calls: each takes one permit, and one more for each MiB it writes. */
    private static final int PERMITS = 64;

    private final Semaphore permits = new Semaphore(PERMITS);
    private final Executor threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "backup-directory");
        thread.setDaemon(true);
        return thread;
    });
    private final Path root;
    private final Duration timeout;
    private final ObjectStore files;

    BoundedDirectory(Path root, Duration timeout, ObjectStore files) {
        this.root = root;
        this.timeout = timeout;
        this.files = files;
    }

    public static ObjectStore open(Path root, Duration timeout) throws IOException {
        BoundedDirectory store = new BoundedDirectory(root, timeout, new DirectoryStore(root));
        if (store.call("open the backup", 0, () -> Files.exists(root) && !Files.isDirectory(root))) {
            throw new IOException(root + " is not a directory; give a directory or s3://BUCKET/PREFIX");
        }
        return store;
    }

    @Override
    public String location() {
        return files.location();
    }

    /** A symbolic link or a second mount gives a directory another path. */
    @Override
    public boolean isAt(String location) throws IOException {
        return location.equals(location()) || call("open " + location, 0, () -> isSameDirectory(location));
    }

    private boolean isSameDirectory(String location) {
        try {
            return Files.isSameFile(Path.of(location), Path.of(location()));
        } catch (IOException | InvalidPathException notOnThisMachine) {
            return false;
        }
    }

    @Override
    public void put(String name, byte[] bytes) throws IOException {
        call("write " + name, bytes.length, () -> {
            files.put(name, bytes);
            return name;
        });
    }

    @Override
    public byte[] get(String name) throws IOException {
        return call("read " + name, 0, () -> files.get(name));
    }

    @Override
    public byte[] get(String name, long offset, int length) throws IOException {
        return call("read " + name, 0, () -> files.get(name, offset, length));
    }

    @Override
    public SortedMap<String, Long> list(String prefix) throws IOException {
        return call("list the objects", 0, () -> files.list(prefix));
    }

    @Override
    public List<String> directories() throws IOException {
        return call("list the objects", 0, files::directories);
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete " + name, 0, () -> {
            files.delete(name);
            return name;
        });
    }

    private <T> T call(String action, int bytes, Callable<T> operation) throws IOException {
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        long startNanos = System.nanoTime();
        int weight = Math.min(PERMITS / 2, 1 + (bytes >> 20));
        FutureTask<T> task = new FutureTask<>(operation);
        try {
            if (permits.tryAcquire(weight, timeoutNanos, TimeUnit.NANOSECONDS)) {
                threads.execute(() -> {
                    task.run();
                    permits.release(weight);
                });
            }
            return task.get(timeoutNanos - (System.nanoTime() - startNanos), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new InterruptedIOException("cannot " + action + " in " + root
                    + ": the file system did not respond within " + Units.formatMillis(timeout.toMillis())
                    + "; check the mount, or raise --timeout");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("cannot " + action + " in " + root + ": interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw new IllegalStateException(e.getCause());
        }
    }
}
