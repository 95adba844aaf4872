package io.gramme.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code gramme lock run} as a process: its command's streams, signals and children. */
@EnabledOnOs(OS.LINUX)
class LockRunIT {
    private static final String LOCK_PATH = " /v1/locks/jobs/nightly";
    private static final String GRANT = "{\"bucket\":\"jobs\",\"name\":\"nightly\",\"token\":\"42\"}";
    private static final String LOCK_LOST_PROBLEM = "{\"type\":\"x/lock-lost\",\"outcome\":\"none\"}";

    /** The SDK recognizes a node by this header. */
    private static final Map<String, String> HEADERS = Map.of("Gramme-Request-Id", "R");

    /** Ends when the test creates the file {@code finish}, or deletes its directory. */
    private static final String WAIT_FOR_FINISH = "while [ -e job.sh -a ! -e finish ]; do sleep 0.05; done";

    @TempDir
    Path dir;

    private FakeNode node;
    private Process process;

    @BeforeEach
    void startNode() throws IOException {
        node = new FakeNode();
        String ring = """
                {"cluster":"c","epoch":"1","partitions":1,"n":1,"hash":"murmur3-x64-128/64","rows":[[0]],
                 "members":[{"index":0,"id":"1","name":"n1","data":"%s","state":"alive"}]}""";
        node.on("GET /v1/ring", 200, HEADERS, ring.formatted(node.address()));
        node.on("POST" + LOCK_PATH, 201, HEADERS, GRANT);
        node.on("PUT" + LOCK_PATH, 200, HEADERS, GRANT);
        node.on("DELETE" + LOCK_PATH, 204, HEADERS, "");
    }

    @AfterEach
    void stop() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
        node.close();
    }

    /** Runs the script as the child of a shell, so that signalling only the command itself would not reach it. */
    private void start(String ttl, String script, String... properties) throws IOException {
        Files.writeString(dir.resolve("job.sh"), script);
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dgramme.dir=" + dir));
        command.addAll(List.of(properties));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Gramme.class.getName()));
        command.addAll(List.of("lock", "run", "jobs/nightly", "--ttl", ttl, "--timeout", "1m", "-e", node.address()));
        command.addAll(List.of("--", "sh", "-c", "sh job.sh \"$@\"; exit $?", "sh", "-q", "two words"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectOutput(dir.resolve("out").toFile())
                .redirectError(dir.resolve("err").toFile());
        builder.environment().put("LC_ALL", "C.UTF-8");
        process = builder.start();
    }

    private int exitCode() throws InterruptedException {
        assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
        return process.exitValue();
    }

    private static void awaitUntil(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    private void awaitFile(String name) throws IOException {
        awaitUntil(() -> Files.exists(dir.resolve(name)) || !process.isAlive());
        assertThat(dir.resolve(name)).as(Files.readString(dir.resolve("err"))).exists();
    }

    private long requestCount(String method) {
        return node.requests.stream()
                .filter(request -> request.line().startsWith(method + LOCK_PATH + "?token=42"))
                .count();
    }

    @Test
    void passesStreamsArgumentsTokenLocaleAndExitCode() throws Exception {
        start(
                "1h",
                "read line; echo \"$line|$1|$2|$GRAMME_LOCK_TOKEN|${LC_ALL-unset}\"; exit 23",
                "-Dgramme.userLocale=");
        try (OutputStream in = process.getOutputStream()) {
            in.write("typed\n".getBytes(StandardCharsets.UTF_8));
        }
        assertThat(exitCode()).isEqualTo(23);
        assertThat(dir.resolve("out")).hasContent("typed|-q|two words|42|unset");
        assertThat(requestCount("DELETE")).isPositive();
    }

    @Test
    void forwardsTerminationAndKeepsTheLockUntilTheChildrenHaveExited() throws Exception {
        start("9s", "trap 'touch signalled' TERM; touch started; " + WAIT_FOR_FINISH);
        awaitFile("started");
        process.destroy();
        awaitFile("signalled");
        awaitRenewals(1);
        assertThat(requestCount("DELETE")).isZero();

        Files.createFile(dir.resolve("finish"));
        assertThat(exitCode()).as("the outer shell's code after SIGTERM").isEqualTo(143);
        assertThat(requestCount("DELETE")).isPositive();
    }

    /** As when a signal to the process group reaches the command before it reaches gramme. */
    @Test
    void keepsTheLockForTheChildrenOfASignalledCommand() throws Exception {
        start("9s", "touch started; " + WAIT_FOR_FINISH);
        awaitFile("started");
        awaitRenewals(2);
        process.children().forEach(ProcessHandle::destroy);
        awaitRenewals(1);
        assertThat(requestCount("DELETE")).isZero();

        Files.createFile(dir.resolve("finish"));
        assertThat(exitCode()).isEqualTo(143);
        assertThat(requestCount("DELETE")).isPositive();
    }

    private void awaitRenewals(int count) {
        long before = requestCount("PUT");
        awaitUntil(() -> requestCount("PUT") >= before + count || !process.isAlive());
    }

    @Test
    void killsChildrenThatIgnoreTerminationWhenTheLeaseIsLost() throws Exception {
        start("9s", "trap '' TERM; echo $$ > pid; touch started; " + WAIT_FOR_FINISH);
        awaitFile("started");
        ProcessHandle child = ProcessHandle.of(
                        Long.parseLong(Files.readString(dir.resolve("pid")).strip()))
                .orElseThrow();
        node.on("PUT" + LOCK_PATH, 409, HEADERS, LOCK_LOST_PROBLEM)
                .on("DELETE" + LOCK_PATH, 409, HEADERS, LOCK_LOST_PROBLEM);

        assertThat(exitCode()).isEqualTo(ExitCodes.LOCK_LOST);
        assertThat(dir.resolve("err")).content().contains("lost the lease", "the command was stopped");
        assertThat(child.info().command()).as("the child's program").isEmpty();
    }
}
