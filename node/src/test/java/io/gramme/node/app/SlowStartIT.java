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
    private final int adminPort = ports[0];

    private ConfigResult.Loaded configuration(Path directory) {
        Map<String, String> flags = Map.of(
                "node.shards", "1",
                "node.dataDir", directory.toString(),
                "listen.admin", "127.0.0.1:" + adminPort,
                "listen.peer", "127.0.0.1:" + ports[1],
                "listen.data", "127.0.0.1:" + ports[2]);
        return (ConfigResult.Loaded)
                ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Main::readText));
    }

    private void awaitReady() throws Exception {
        Await.until(
                "the node is ready",
                TIMEOUT,
                () -> RawHttp.get(adminPort, "/health/ready").status(),
                status -> status == 200);
    }

    @Test
    void respondsToProbesWhileTheDataDirectoryOpens(@TempDir Path directory) throws Exception {
        ConfigResult.Loaded loaded = configuration(directory);
        CompletableFuture<Void> openStarted = new CompletableFuture<>();
        CompletableFuture<Void> openAllowed = new CompletableFuture<>();
        FutureTask<NodeProcess.Running> startTask =
                new FutureTask<>(() -> NodeProcess.start(loaded, Optional.empty(), disk -> {
                    openStarted.complete(null);
                    openAllowed.join();
                    return disk;
                }));
        new Thread(startTask, "start").start();
        try {
            openStarted.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(RawHttp.get(adminPort, "/health/live").status()).isEqualTo(200);
            var readiness = RawHttp.get(adminPort, "/health/ready");
            assertThat(readiness.status()).isEqualTo(503);
            assertThat(readiness.json().path("status").asText()).isEqualTo("starting");
            assertThat(RawHttp.get(adminPort, "/v1/admin/cluster").status()).isEqualTo(503);

            openAllowed.complete(null);
            awaitReady();
        } finally {
            openAllowed.complete(null);
            startTask.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).stop();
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
        CompletableFuture<Void> readStarted = new CompletableFuture<>();
        CompletableFuture<Void> readAllowed = new CompletableFuture<>();
        Runnable pause = () -> {
            readStarted.complete(null);
            readAllowed.join();
        };
        FutureTask<NodeProcess.Running> startTask = new FutureTask<>(
                () -> NodeProcess.start(loaded, Optional.empty(), disk -> beforeLogReads(disk, pause)));
        new Thread(startTask, "start").start();
        try {
            readStarted.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(RawHttp.get(adminPort, "/health/live").status()).isEqualTo(200);
            var readiness = RawHttp.get(adminPort, "/health/ready");
            assertThat(readiness.status()).isEqualTo(503);
            assertThat(readiness.json().path("waitingFor").path(0).asText())
                    .contains("rebuilding 16 of 16 index groups, 0% done");

            readAllowed.complete(null);
            awaitReady();
        } finally {
            readAllowed.complete(null);
            startTask.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).stop();
        }
    }

    /** Wraps a data directory so that a task runs before each read of a log segment. */
    private static Files beforeLogReads(Files disk, Runnable task) {
        return proxy(Files.class, (files, method, arguments) -> {
            Object result = call(disk, method, arguments);
            if (!(result instanceof Files.ReadFile) || !((String) arguments[0]).startsWith("log/")) {
                return result;
            }
            return proxy(Files.ReadFile.class, (file, fileMethod, fileArguments) -> {
                if (fileMethod.getName().equals("read")) {
                    task.run();
                }
                return call(result, fileMethod, fileArguments);
            });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
