package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Commands take account of the spares and problems that the cluster's status reports. */
class StatusFactsIT {
    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        node.on("GET /version", 200, Map.of(), "{\"version\":\"0.8.0\"}")
                .onQuery("GET /version", "node=b", "{\"version\":\"0.7.0\"}")
                .on("GET /health/ready", 200, Map.of(), "{}")
                .on("GET /metrics", 200, Map.of(), "jvm_uptime_seconds 7200\n");
        report("", "");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void report(String conditions, String troubles) {
        String status = ("{'node':'n1','troubles':[%3$s],"
                        + "'members':[{'id':'a','name':'n1','state':'alive','admin':'%1$s','conditions':[%2$s]}],"
                        + "'withoutSeat':[{'id':'b','name':'s1','admin':'%1$s'}]}")
                .formatted(node.address(), conditions, troubles)
                .replace('\'', '"');
        node.on("GET /v1/ring", 200, Map.of(), status).on("GET /v1/admin/cluster", 200, Map.of(), status);
    }

    private InProcessCli.Result run(String command) {
        return InProcessCli.run(List.of((command + " -e " + node.address()).split(" ", -1)));
    }

    @Test
    void doctorComparesTheReleaseOfASpare() {
        assertThat(run("doctor").out()).contains("0.7.0=[s1]").doesNotContain("all nodes run");
    }

    @Test
    void aRollingRestartNamesTheSparesThatItOmits() {
        assertThat(run("cluster restart --dry-run --command true").err()).contains("s1 has not joined the ring");
    }

    @Test
    void aSpareThatFailsDoesNotPreventTheListOfTokens() {
        node.on("GET /v1/admin/tokens", 200, Map.of(), "{\"tokens\":[]}")
                .on("GET /v1/admin/tokens?node=b", 403, Map.of(), "{}");

        InProcessCli.Result result = run("token list");

        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("the tokens of s1 were not checked");
    }

    @Test
    void theStopCheckWarnsWhileAMemberCannotReportItsLinks() {
        for (String command : List.of("node ok-to-stop n1", "cluster restart --dry-run --command true")) {
            node.on("GET /v1/admin/upgrade", 200, Map.of(), "{\"level\":7,\"possible\":7}");
            assertThat(run(command).err()).contains("links of nodes with a release before 0.8.0 are not checked");
            node.on("GET /v1/admin/upgrade", 200, Map.of(), "{\"level\":7,\"possible\":8}");
            assertThat(run(command).err()).doesNotContain("not checked");
        }
    }

    @Test
    void theStopCheckWarnsOfAnotherMembersFailingKeys() {
        report("'failing-keys'", "");

        assertThat(run("node ok-to-stop s1").err()).contains("n1 reports failing-keys");
        assertThat(run("node ok-to-stop n1").err()).contains("can stop now").doesNotContain("failing-keys");
    }

    @Test
    void aDrainWarnsIfNoOtherMemberServesTheRegion() {
        node.on("POST /v1/admin/drain", 200, Map.of(), "{\"state\":\"done\"}");
        for (String region : List.of("eu", "us")) {
            String status = "{'node':'n1','members':[{'name':'n1','region':'us'},{'name':'n2','region':'%s'}]}";
            node.on(
                    "GET /v1/admin/cluster",
                    200,
                    Map.of(),
                    status.formatted(region).replace('\'', '"'));

            InProcessCli.Result result = run("node drain");

            assertThat(result.code()).isZero();
            assertThat(result.err().contains("n1 is the only member of region us"))
                    .isEqualTo(region.equals("eu"));
        }
    }

    @Test
    void aSnapshotWarnsOfANodeThatMayHaveUnreadableRecords() {
        node.on("POST /v1/admin/snapshot", 200, Map.of(), "{\"state\":\"done\"}")
                .on("GET /v1/admin/snapshot", 200, Map.of(), "{\"snapshots\":[{\"name\":\"s\",\"epoch\":\"1\"}]}")
                .on("PUT /v1/admin/snapshot/s", 200, Map.of(), "{}");
        for (String command : List.of("snapshot create s", "snapshot create s --node n1")) {
            report("", "");
            assertThat(run(command).err()).contains("copy the director").doesNotContain("may lack");
            for (String condition : List.of("failing-keys", "untrusted")) {
                report("'" + condition + "'", "");
                assertThat(run(command).err()).contains("n1 reports " + condition, "may lack");
            }
        }
    }

    @Test
    void recoverNeedsNoLostNodesDuringARingConflict() {
        node.on("POST /v1/admin/recover", 200, Map.of(), "{\"epoch\":\"3.3\"}");
        assertThat(run("cluster recover --yes").err()).contains("--lost is required");

        report("", "{'member':'n1','reason':'ring-conflict'}");

        assertThat(run("cluster recover --yes").out()).contains("recovered: epoch 3.3");
    }
}
