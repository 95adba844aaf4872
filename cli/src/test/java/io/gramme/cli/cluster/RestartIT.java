package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcess;
import io.gramme.cli.api.Await;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whom a rolling restart stops, and when it goes on; what becomes of its command. */
class RestartIT {
    private static RestartStatus node(String name, double uptime) {
        return new RestartStatus(Json.object().put("name", name), "", "0.2", uptime);
    }

    private static RestartStatus away(String name, String trouble) {
        return new RestartStatus(Json.object().put("name", name), trouble, "", -1);
    }

    private static List<String> names(List<RestartStatus> nodes) {
        return nodes.stream().map(RestartStatus::name).toList();
    }

    @Test
    void whoServesNobodyComesFirstAndWhoIsYoungIsSpared() {
        List<RestartStatus> all = List.of(node("n3", 9_000), node("n1", 60), away("n4", "is dead"), node("n2", 9_000));
        assertThat(names(RestartPlan.of(all, List.of(), 0).due())).containsExactly("n4", "n1", "n2", "n3");
        RestartPlan later = RestartPlan.of(all, List.of(), 3_600);
        assertThat(names(later.due())).containsExactly("n4", "n2", "n3");
        assertThat(names(later.spared())).containsExactly("n1");
        assertThat(names(RestartPlan.of(all, List.of("n3", "n1"), 3_600).due())).containsExactly("n3");
    }

    @Test
    void noNodeGoesWhileAnotherIsAway() {
        List<RestartStatus> all = List.of(node("n1", 60), away("n2", "is dead"));
        assertThat(RestartPlan.hindrance(all, "n1")).isEqualTo("n2 is dead");
        assertThat(RestartPlan.hindrance(all, "n2")).isEmpty();
    }

    @Test
    void itGoesOnWhenTheNodeIsAnotherProcessAndAllServe() {
        assertThat(RestartPlan.isTheSame(node("n1", 100), 20)).isTrue();
        assertThat(RestartPlan.isTheSame(node("n1", 10), 20)).isFalse();
        assertThat(RestartPlan.isTheSame(away("n1", "is dead"), 20)).isFalse();
        assertThat(RestartPlan.missing(List.of(away("n1", "is waiting for: a ring"), away("n2", "is dead")), "n1"))
                .isEqualTo("n1 is waiting for: a ring");
        assertThat(RestartPlan.missing(List.of(node("n1", 9), away("n2", "is suspect")), "n1"))
                .isEqualTo("n2 is suspect");
        assertThat(RestartPlan.missing(List.of(node("n1", 9), node("n2", 900)), "n1"))
                .isEmpty();
    }

    @Test
    void placesAreFilledInAndTheShellsOwnAreLeft() {
        JsonNode member = Json.object()
                .put("name", "it's n1")
                .put("id", "c274")
                .put("data", "[fd00::1]:7070")
                .put("admin", "10.0.0.1:7071");
        assertThat(new CommandTemplate("ssh {host} x {node} {admin} ${USER} {a,b} 'awk {}'").of(member))
                .isEqualTo("ssh fd00::1 x 'it'\"'\"'s n1' 10.0.0.1:7071 ${USER} {a,b} 'awk {}'");
        assertThatThrownBy(() -> new CommandTemplate("ssh {ip}")).hasMessageContaining("{ip}");
        assertThatThrownBy(() -> new CommandTemplate(" ")).hasMessageContaining("empty");
    }

    @Test
    void aCommandSaysWhatItSaysAndIsEndedWhenItTakesTooLong() {
        List<String> said = new ArrayList<>();
        assertThat(CommandTemplate.run("cat; echo one; echo two >&2; exit 4", Duration.ofMinutes(1), said::add))
                .isEqualTo(4);
        assertThat(said).containsExactly("one", "two");
        assertThat(CommandTemplate.run("exec sleep 600", Duration.ofMillis(50), said::add))
                .isEqualTo(-1);
    }

    /** A command that hangs is a child of the shell, as in {@code scp ... && ssh ...}. */
    @Test
    void whatTheShellBeganIsEndedWithIt(@TempDir Path folder) {
        Path ended = folder.resolve("ended");
        String child = "sh -c 'trap \"touch " + ended + "; exit\" TERM; sleep 600 & wait'; true";
        assertThat(CommandTemplate.run(child, Duration.ofSeconds(2), said -> {}))
                .isEqualTo(-1);
        Await.until(
                "it runs on",
                ExitCodes.ERROR,
                Duration.ofSeconds(20),
                () -> Files.exists(ended) ? "" : "no sign of it");
    }

    /** Drained for a restart that did not come, it would serve nobody until somebody notices. */
    @Test
    void aDrainedNodeWhoseCommandFailsServesClientsAgain() throws Exception {
        try (FakeNode fake = new FakeNode()) {
            String member = "{\"index\":0,\"id\":\"c274\",\"name\":\"n1\",\"state\":\"alive\",\"data\":\""
                    + fake.address() + "\",\"admin\":\"" + fake.address() + "\"}";
            fake.on("GET /v1/ring", 200, Map.of(), "{\"members\":[" + member + "]}")
                    .on("GET /v1/admin/cluster", 200, Map.of(), "{\"members\":[" + member + "]}")
                    .on("GET /version", 200, Map.of(), "{\"version\":\"0.1\"}")
                    .on("GET /metrics", 200, Map.of(), "jvm_uptime_seconds 7200\n")
                    .on("POST /v1/admin/undrain", 200, Map.of(), "{\"state\":\"done\"}")
                    .on("GET /health/ready", 503, Map.of(), "{\"waitingFor\":[\"gramme node undrain\"]}");
            InProcess.Ran ran =
                    InProcess.run(List.of("cluster", "restart", "--yes", "-e", fake.address(), "--command", "exit 1"));
            assertThat(ran.code()).isEqualTo(ExitCodes.ERROR);
            assertThat(ran.err()).contains("stopped at n1: the command exited with code 1", "is serving clients again");
            assertThat(fake.requests).anyMatch(one -> one.line().equals("POST /v1/admin/undrain"));
        }
    }
}
