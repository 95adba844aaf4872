package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.Member;
import io.gramme.cli.output.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The order of a rolling restart, its conditions for continuing, and the placeholders of its command. */
class RestartPlanTest {
    private static RestartStatus node(String name, double uptimeSeconds) {
        return new RestartStatus(Member.of(Json.object().put("name", name)), "", "0.2", uptimeSeconds);
    }

    private static RestartStatus unavailable(String name, String problem) {
        return new RestartStatus(Member.of(Json.object().put("name", name)), problem, "", -1);
    }

    private static List<String> names(List<RestartStatus> nodes) {
        return nodes.stream().map(RestartStatus::name).toList();
    }

    @Test
    void restartsUnavailableNodesFirstAndSkipsRecentlyStartedOnes() {
        List<RestartStatus> statuses =
                List.of(node("n3", 9_000), node("n1", 60), unavailable("n4", "is dead"), node("n2", 9_000));
        assertThat(names(RestartPlan.of(statuses, List.of(), 0).toRestart())).containsExactly("n4", "n1", "n2", "n3");
        RestartPlan withMinUptime = RestartPlan.of(statuses, List.of(), 3_600);
        assertThat(names(withMinUptime.toRestart())).containsExactly("n4", "n2", "n3");
        assertThat(names(withMinUptime.skipped())).containsExactly("n1");
        assertThat(names(RestartPlan.of(statuses, List.of("n3", "n1"), 3_600).toRestart()))
                .containsExactly("n3");
    }

    @Test
    void stopsNoNodeWhileAnotherIsDown() {
        List<RestartStatus> statuses = List.of(node("n1", 60), unavailable("n2", "is dead"));
        assertThat(RestartPlan.describeBlocker(statuses, "n1")).isEqualTo("n2 is dead");
        assertThat(RestartPlan.describeBlocker(statuses, "n2")).isEmpty();
    }

    @Test
    void continuesOnceTheNodeHasRestartedAndAllAreServing() {
        assertThat(RestartPlan.isSameProcess(node("n1", 100), 20)).isTrue();
        assertThat(RestartPlan.isSameProcess(node("n1", 10), 20)).isFalse();
        assertThat(RestartPlan.isSameProcess(unavailable("n1", "is dead"), 20)).isFalse();
        assertThat(RestartPlan.describeNotServing(
                        List.of(unavailable("n1", "is waiting for: a ring"), unavailable("n2", "is dead")), "n1"))
                .isEqualTo("n1 is waiting for: a ring");
        assertThat(RestartPlan.describeNotServing(List.of(node("n1", 9), unavailable("n2", "is suspect")), "n1"))
                .isEqualTo("n2 is suspect");
        assertThat(RestartPlan.describeNotServing(List.of(node("n1", 9), node("n2", 900)), "n1"))
                .isEmpty();
    }

    @Test
    void fillsInPlaceholdersAndKeepsShellSyntax() {
        JsonNode member = Json.object()
                .put("name", "it's n1")
                .put("id", "c274")
                .put("data", "[fd00::1]:7070")
                .put("admin", "10.0.0.1:7071");
        assertThat(new CommandTemplate("ssh {host} x {node} {admin} ${USER} {a,b} 'awk {}'").expand(Member.of(member)))
                .isEqualTo("ssh fd00::1 x 'it'\"'\"'s n1' 10.0.0.1:7071 ${USER} {a,b} 'awk {}'");
        assertThatThrownBy(() -> new CommandTemplate("ssh {ip}")).hasMessageContaining("{ip}");
        assertThatThrownBy(() -> new CommandTemplate(" ")).hasMessageContaining("empty");
    }
}
