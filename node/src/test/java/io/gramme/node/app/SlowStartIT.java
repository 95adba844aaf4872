package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.RawHttp;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.base.runtime.nio.NioFiles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node whose data directory takes long to open, as during an index rebuild. */
class SlowStartIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final int[] ports = LiveCluster.freePorts(3);
    private final int admin = ports[0];

    private ConfigResult.Loaded configuration(Path directory) {
        Map<String, String> flags = Map.of(
                "node.shards", "1",
                "node.dataDir", directory.toString(),
                "listen.admin", "127.0.0.1:" + admin,
                "listen.peer", "127.0.0.1:" + ports[1],
                "listen.data", "127.0.0.1:" + ports[2]);
        return (ConfigResult.Loaded)
                ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Main::text));
    }

    private void awaitReady() throws Exception {
        Awaiting.until(
                "the node is ready",
                TIMEOUT,
                () -> RawHttp.get(admin, "/health/ready").status(),
                status -> status == 200);
    }

    @Test
    void respondsToProbesWhileTheDataDirectoryOpens(@TempDir Path directory) throws Exception {
        ConfigResult.Loaded loaded = configuration(directory);
        CompletableFuture<Void> opening = new CompletableFuture<>();
        CompletableFuture<Void> mayOpen = new CompletableFuture<>();
        FutureTask<NodeProcess.Running> start =
                new FutureTask<>(() -> NodeProcess.start(loaded, Optional.empty(), disk -> {
                    opening.complete(null);
                    mayOpen.join();
                    return disk;
                }));
        new Thread(start, "start").start();
        try {
            opening.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(RawHttp.get(admin, "/health/live").status()).isEqualTo(200);
            var ready = RawHttp.get(admin, "/health/ready");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.json().path("status").asText()).isEqualTo("starting");
            assertThat(RawHttp.get(admin, "/v1/admin/cluster").status()).isEqualTo(503);

            mayOpen.complete(null);
            awaitReady();
        } finally {
            mayOpen.complete(null);
            start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).stop();
        }
    }

    @Test
    void isLiveAndReportsItsProgressDuringAnIndexRebuild(@TempDir Path directory) throws Exception {
        ConfigResult.Loaded loaded = configuration(directory);
        NodeProcess.Running first = NodeProcess.start(loaded);
        try {
            awaitReady();
        } finally {
            first.stop();
        }
        new NioFiles(directory).delete("MANIFEST");
        CompletableFuture<Void> reading = new CompletableFuture<>();
        CompletableFuture<Void> mayRead = new CompletableFuture<>();
        Runnable pause = () -> {
            reading.complete(null);
            mayRead.join();
        };
        FutureTask<NodeProcess.Running> start = new FutureTask<>(
                () -> NodeProcess.start(loaded, Optional.empty(), disk -> beforeLogReads(disk, pause)));
        new Thread(start, "start").start();
        try {
            reading.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(RawHttp.get(admin, "/health/live").status()).isEqualTo(200);
            var ready = RawHttp.get(admin, "/health/ready");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.json().path("waitingFor").path(0).asText())
                    .contains("rebuilding 16 of 16 index groups, 0% done");

            mayRead.complete(null);
            awaitReady();
        } finally {
            mayRead.complete(null);
            start.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).stop();
        }
    }

    /** Wraps a data directory so that a task runs before each read of a log segment. */
    private static Files beforeLogReads(Files disk, Runnable task) {
        return proxy(Files.class, (files, method, arguments) -> {
            Object result = call(disk, method, arguments);
            if (!(result instanceof Files.ReadFile) || !((String) arguments[0]).startsWith("log/")) {
                return result;
            }
            return proxy(Files.ReadFile.class, (file, access, parameters) -> {
                if (access.getName().equals("read")) {
                    task.run();
                }
                return call(result, access, parameters);
            });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }
}
