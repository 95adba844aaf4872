package io.gramme.backup.store;

import static io.gramme.backup.store.ObjectStore.MARKER;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.Stores;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** A directory on a mount that hangs. */
@Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
class BoundedDirectoryIT {
    @TempDir
    Path root;

    @Test
    void endsAReadThatTheFileSystemBlocks() throws Exception {
        Path pipe = root.resolve(MARKER);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        S3Settings noS3 = new S3Settings(null, null, null, false, Map.of());

        assertThatThrownBy(() -> Stores.open(root.toString(), noS3, Duration.ofMillis(200), message -> {})
                        .get(MARKER))
                .isInstanceOf(InterruptedIOException.class)
                .hasMessageContainingAll(root.toString(), "did not respond within 200ms", "--timeout");

        // Unlike a writer, a reader and writer can open the pipe whether or not the abandoned read has begun.
        Files.newByteChannel(pipe, READ, WRITE).close();
    }

    @Test
    void boundsTheBlockedCallsAndRecoversWithTheMount() throws Exception {
        Semaphore mount = new Semaphore(0);
        Semaphore entered = new Semaphore(0);
        ObjectStore hung = (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, arguments) -> {
                    entered.release();
                    mount.acquire();
                    return null;
                });
        ObjectStore store = new BoundedDirectory(root, Duration.ofMillis(10), hung);
        List<ThrowingCallable> calls = List.of(
                () -> store.put("a", new byte[7 << 20]),
                () -> store.get("a"),
                () -> store.get("a", 1, 1),
                () -> store.list("a"),
                store::directories,
                () -> store.delete("a"));
        // Five rounds would need 65 permits, so the last call of the fifth and all later ones do not begin.
        for (int round = 0; round < 6; round++) {
            calls.forEach(call -> assertThatThrownBy(call).hasMessageContaining("check the mount"));
        }
        entered.acquire(5 * calls.size() - 1);
        assertThat(entered.availablePermits()).isZero();

        mount.release(Integer.MAX_VALUE / 2);
        while (!succeeds(store)) {
            Thread.onSpinWait();
        }
    }

    private static boolean succeeds(ObjectStore store) {
        try {
            store.delete("a");
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
