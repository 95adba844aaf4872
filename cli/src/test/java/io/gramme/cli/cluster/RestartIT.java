package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.command.ExitCodes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How a rolling restart runs its shell command. */
class RestartIT {

    @Test
    void capturesTheCommandsOutputAndTerminatesItOnTimeout() {
        List<String> output = new CopyOnWriteArrayList<>();
        assertThat(CommandTemplate.run("cat; echo one; echo two >&2; exit 4", Duration.ofMinutes(1), output::add))
                .isEqualTo(4);
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(output).containsExactly("one", "two"));
        assertThat(CommandTemplate.run("exec sleep 600", Duration.ofMillis(50), output::add))
                .isEqualTo(-1);
    }

    /** A command that hangs is a child of the shell, as in {@code scp ... && ssh ...}. */
    @Test
    @Timeout(120)
    void aTimeoutTerminatesTheShellsChildren(@TempDir Path dir) {
        Path terminationMarker = dir.resolve("ended");
        String command =
                "sh -c 'trap \"touch " + terminationMarker + "; exit\" TERM; sleep 120 & echo ready; wait'; true";
        AtomicBoolean readyInTime = new AtomicBoolean();
        // The timeout doubles until it is long enough for the child to install its trap.
        for (Duration timeout = Duration.ofMillis(200); !readyInTime.get(); timeout = timeout.multipliedBy(2)) {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            assertThat(CommandTemplate.run(
                            command,
                            timeout,
                            line -> readyInTime.compareAndSet(false, System.nanoTime() - deadlineNanos < 0)))
                    .isEqualTo(-1);
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(terminationMarker));
    }

    /** If the restart never happens, the node would otherwise stay drained until an operator notices. */
    @Test
    void aDrainedNodeWhoseCommandFailsServesClientsAgain() throws Exception {
        try (FakeNode node = new FakeNode()) {
            String member = "{\"index\":0,\"id\":\"c274\",\"name\":\"n1\",\"state\":\"alive\",\"data\":\""
                    + node.address() + "\",\"admin\":\"" + node.address() + "\"}";
            node.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + member + "]}")
                    .on("GET /v1/admin/cluster", 200, Map.of(), "{\"members\":[" + member + "]}")
                    .on("GET /version", 200, Map.of(), "{\"version\":\"0.1\"}")
                    .on("GET /metrics", 200, Map.of(), "jvm_uptime_seconds 7200\n")
                    .on("POST /v1/admin/undrain", 200, Map.of(), "{\"state\":\"done\"}")
                    .on("GET /health/ready", 503, Map.of(), "{\"waitingFor\":[\"gramme node undrain\"]}");
            InProcessCli.Result result = InProcessCli.run(
                    List.of("cluster", "restart", "--yes", "-e", node.address(), "--command", "exit 1"));
            assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
            assertThat(result.err())
                    .contains("stopped at n1: the command exited with code 1", "is serving clients again");
            assertThat(node.requests).anyMatch(request -> request.line().equals("POST /v1/admin/undrain"));
        }
    }

    @Test
    void doesNotRestartALiveNodeThatRejectsTheCheck() throws Exception {
        try (FakeNode node = new FakeNode()) {
            String members = "{\"members\":[{\"id\":\"c274\",\"name\":\"n1\",\"state\":\"%s\",\"admin\":\""
                    + node.address() + "\"}]}";
            node.on("GET /v1/ring", 200, Map.of(), members.formatted("alive"))
                    .on("GET /v1/admin/cluster", 200, Map.of(), members.formatted("alive"))
                    .on("GET /version", 200, Map.of(), "{\"version\":\"0.1\"}")
                    .on("GET /metrics", 401, Map.of(), "{}")
                    .on("GET /v1/admin/ok-to-stop", 401, Map.of(), "{}");
            List<String> restart = List.of("cluster", "restart", "--yes", "-e", node.address(), "--command", "exit 1");

            assertThat(InProcessCli.run(restart).err())
                    .contains("cannot check", "--force")
                    .doesNotContain("exit 1");

            node.on("GET /v1/admin/cluster", 200, Map.of(), members.formatted("dead"));
            assertThat(InProcessCli.run(restart).err()).contains("the command exited with code 1");
        }
    }
}
