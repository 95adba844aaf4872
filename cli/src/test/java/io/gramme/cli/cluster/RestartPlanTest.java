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
    private static RestartStatus node(String name, double uptime) {
        return new RestartStatus(Member.of(Json.object().put("name", name)), "", "0.2", uptime);
    }

    private static RestartStatus unavailable(String name, String problem) {
        return new RestartStatus(Member.of(Json.object().put("name", name)), problem, "", -1);
    }

    private static List<String> names(List<RestartStatus> nodes) {
        return nodes.stream().map(RestartStatus::name).toList();
    }

    @Test
    void restartsUnavailableNodesFirstAndSkipsRecentlyStartedOnes() {
        List<RestartStatus> all =
                List.of(node("n3", 9_000), node("n1", 60), unavailable("n4", "is dead"), node("n2", 9_000));
        assertThat(names(RestartPlan.of(all, List.of(), 0).due())).containsExactly("n4", "n1", "n2", "n3");
        RestartPlan later = RestartPlan.of(all, List.of(), 3_600);
        assertThat(names(later.due())).containsExactly("n4", "n2", "n3");
        assertThat(names(later.skipped())).containsExactly("n1");
        assertThat(names(RestartPlan.of(all, List.of("n3", "n1"), 3_600).due())).containsExactly("n3");
    }

    @Test
    void stopsNoNodeWhileAnotherIsDown() {
        List<RestartStatus> all = List.of(node("n1", 60), unavailable("n2", "is dead"));
        assertThat(RestartPlan.blocker(all, "n1")).isEqualTo("n2 is dead");
        assertThat(RestartPlan.blocker(all, "n2")).isEmpty();
    }

    @Test
    void continuesOnceTheNodeHasRestartedAndAllAreServing() {
        assertThat(RestartPlan.isSameProcess(node("n1", 100), 20)).isTrue();
        assertThat(RestartPlan.isSameProcess(node("n1", 10), 20)).isFalse();
        assertThat(RestartPlan.isSameProcess(unavailable("n1", "is dead"), 20)).isFalse();
        assertThat(RestartPlan.missing(
                        List.of(unavailable("n1", "is waiting for: a ring"), unavailable("n2", "is dead")), "n1"))
                .isEqualTo("n1 is waiting for: a ring");
        assertThat(RestartPlan.missing(List.of(node("n1", 9), unavailable("n2", "is suspect")), "n1"))
                .isEqualTo("n2 is suspect");
        assertThat(RestartPlan.missing(List.of(node("n1", 9), node("n2", 900)), "n1"))
                .isEmpty();
    }

    @Test
    void fillsInPlaceholdersAndKeepsShellSyntax() {
        JsonNode member = Json.object()
                .put("name", "it's n1")
                .put("id", "c274")
                .put("data", "[fd00::1]:7070")
                .put("admin", "10.0.0.1:7071");
        assertThat(new CommandTemplate("ssh {host} x {node} {admin} ${USER} {a,b} 'awk {}'").of(Member.of(member)))
                .isEqualTo("ssh fd00::1 x 'it'\"'\"'s n1' 10.0.0.1:7071 ${USER} {a,b} 'awk {}'");
        assertThatThrownBy(() -> new CommandTemplate("ssh {ip}")).hasMessageContaining("{ip}");
        assertThatThrownBy(() -> new CommandTemplate(" ")).hasMessageContaining("empty");
    }
}
