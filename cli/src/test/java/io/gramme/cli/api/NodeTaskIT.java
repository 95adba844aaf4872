package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command that follows a node's task reports what the task is waiting for, and terminates. */
class NodeTaskIT {
    private static final String GET_TASK = "GET /v1/admin/tasks/t1";
    private static final String RUNNING =
            "{\"id\":\"t1\",\"kind\":\"drain\",\"state\":\"running\",\"detail\":\"hints are being brought to n3\"}";
    private static final String DONE =
            "{\"id\":\"t1\",\"kind\":\"drain\",\"state\":\"done\",\"detail\":\"3 hints stay here: n3 is away\"}";

    @TempDir
    Path home;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        System.setProperty("gramme.dir", home.toString());
        node = new FakeNode();
        node.on("GET /version", 200, Map.of(), "{}");
        node.on("POST /v1/admin/drain", 202, Map.of("Location", "/v1/admin/tasks/t1"), RUNNING);
    }

    @AfterEach
    void stop() {
        System.clearProperty("gramme.dir");
        node.close();
    }

    private InProcessCli.Result drain(String... extraArgs) {
        List<String> args = new ArrayList<>(List.of("node", "drain", "--admin", node.address()));
        args.addAll(Arrays.asList(extraArgs));
        return InProcessCli.run(args);
    }

    @Test
    void printsTheProgressAndThenTheResult() {
        node.on(GET_TASK, 200, Map.of(), RUNNING).enqueue(GET_TASK, 200, Map.of(), DONE);
        InProcessCli.Result result = drain();
        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("hints are being brought to n3");
        assertThat(result.out()).isEqualTo("n1: 3 hints stay here: n3 is away\n");
    }

    @Test
    void aTimeoutReportsThatTheTaskIsStillRunning() {
        node.on(GET_TASK, 200, Map.of(), RUNNING);
        InProcessCli.Result result = drain("--timeout", "300ms");
        assertThat(result.code()).isEqualTo(ExitCodes.TIMEOUT);
        assertThat(result.err()).contains("drain t1 has not finished after 300ms and is still running");
    }

    @Test
    void keepsWaitingAfterOneFailedPoll() {
        node.on(GET_TASK, 504, Map.of(), "{\"type\":\"x/node-timeout\"}").enqueue(GET_TASK, 200, Map.of(), DONE);
        assertThat(drain().code()).isZero();
    }

    @Test
    void reportsATaskLostInANodeRestart() {
        node.on(GET_TASK, 404, Map.of(), "{\"type\":\"x/no-such-task\"}");
        InProcessCli.Result result = drain();
        assertThat(result.code()).isEqualTo(ExitCodes.ERROR);
        assertThat(result.err()).contains("did not finish because its node restarted");
    }
}
