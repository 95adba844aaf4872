package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.RawHttp;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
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
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    @Test
    void respondsToProbesWhileTheDataDirectoryOpens(@TempDir Path directory) throws Exception {
        int[] ports = LiveCluster.freePorts(2);
        int admin = ports[0];
        Map<String, String> flags = Map.of(
                "node.shards",
                "1",
                "node.dataDir",
                directory.toString(),
                "listen.data",
                "127.0.0.1:0",
                "listen.admin",
                "127.0.0.1:" + admin,
                "listen.peer",
                "127.0.0.1:" + ports[1]);
        ConfigResult.Loaded loaded = (ConfigResult.Loaded)
                ConfigLoader.load(new ConfigSources(Optional.empty(), Map.of(), flags, Main::text));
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
            opening.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            assertThat(RawHttp.get(admin, "/health/live").status()).isEqualTo(200);
            var ready = RawHttp.get(admin, "/health/ready");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.json().path("status").asText()).isEqualTo("starting");
            assertThat(RawHttp.get(admin, "/v1/admin/cluster").status()).isEqualTo(503);

            mayOpen.complete(null);
            Awaiting.until(
                    "the node is ready",
                    PATIENCE,
                    () -> RawHttp.get(admin, "/health/ready").status(),
                    status -> status == 200);
        } finally {
            mayOpen.complete(null);
            start.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).stop();
        }
    }
}
