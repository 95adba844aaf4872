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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code gramme lock run} as a process: its command's streams, signals and children. */
@EnabledOnOs(OS.LINUX)
class LockRunIT {
    private static final String LOCK_PATH = " /v1/locks/jobs/nightly";
    private static final String GRANT = "{\"bucket\":\"jobs\",\"name\":\"nightly\",\"token\":\"42\"}";
    private static final String LOCK_LOST_PROBLEM = "{\"type\":\"x/lock-lost\",\"outcome\":\"none\"}";

    /** The SDK does not retry this failure by itself. */
    private static final String FAILURE_PROBLEM = "{\"type\":\"x/bad-request\",\"outcome\":\"none\"}";

    /** The SDK recognizes a node by this header. */
    private static final Map<String, String> HEADERS = Map.of("Gramme-Request-Id", "R");

    /** Ends when the test creates the file {@code finish}, or deletes its directory. */
    private static final String WAIT_FOR_FINISH = "while [ -e job.sh -a ! -e finish ]; do sleep 0.05; done";

    @TempDir
    Path dir;

    private FakeNode node;
    private Process process;
    private List<String> options = List.of();

    /** By default, the script is the child of a shell, so that signalling only the command would not reach it. */
    private List<String> program = List.of("sh", "-c", "sh job.sh \"$@\"; exit $?", "sh", "-q", "two words");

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
        command.addAll(options);
        command.add("--");
        command.addAll(program);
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
        ProcessHandle child = processInPidFile();
        breakLock();

        assertThat(exitCode()).isEqualTo(ExitCodes.LOCK_LOST);
        assertThat(dir.resolve("err")).content().contains("lost the lease", "the command was stopped");
        assertThat(child.info().command()).as("the child's program").isEmpty();
    }

    private ProcessHandle processInPidFile() throws IOException {
        return ProcessHandle.of(
                        Long.parseLong(Files.readString(dir.resolve("pid")).strip()))
                .orElseThrow();
    }

    private void breakLock() {
        node.on("PUT" + LOCK_PATH, 409, HEADERS, LOCK_LOST_PROBLEM)
                .on("DELETE" + LOCK_PATH, 409, HEADERS, LOCK_LOST_PROBLEM);
    }

    /** Starts a command that leaves behind a process whose parent has already exited, and returns that process. */
    private ProcessHandle startWithOrphan(String ttl, String rest) throws IOException {
        start(ttl, "( (trap '' TERM; " + WAIT_FOR_FINISH + ") & echo $! > pid ); touch started; " + rest);
        awaitFile("started");
        return processInPidFile();
    }

    private void sendSignal(String signal) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -s " + signal + " " + process.pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    @Test
    void killsOrphansWhenTheLeaseIsLost() throws Exception {
        ProcessHandle orphan = startWithOrphan("9s", WAIT_FOR_FINISH);
        breakLock();
        assertThat(exitCode()).isEqualTo(ExitCodes.LOCK_LOST);
        assertThat(orphan.info().command()).as("the orphan's program").isEmpty();
    }

    @Test
    void stopsTheCommandAndItsOrphansWhenGrammeIsKilled() throws Exception {
        ProcessHandle orphan = startWithOrphan("1h", "trap ': > signalled' TERM; touch ready; " + WAIT_FOR_FINISH);
        awaitFile("ready");
        List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();

        awaitUntil(() -> Files.readString(dir.resolve("err")).contains("its command was stopped"));
        assertThat(dir.resolve("signalled")).exists();
        assertThat(orphan.info().command()).as("the orphan's program").isEmpty();
        awaitUntil(() ->
                descendants.stream().allMatch(child -> child.info().command().isEmpty()));
    }

    /** Without its environment, the command is known only by its process id, as on systems without {@code /proc}. */
    @Test
    void stopsACommandWithAnEmptyEnvironmentWhenGrammeIsKilled() throws Exception {
        Files.writeString(dir.resolve("step.sh"), "echo $$ > pid; touch started; " + WAIT_FOR_FINISH);
        program = List.of("env", "-i", "sh", "step.sh");
        start("9s", "");
        awaitFile("started");
        awaitRenewals(1);
        ProcessHandle command = processInPidFile();
        process.destroyForcibly();
        awaitUntil(() -> command.info().command().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(strings = {"USR1", "USR2"})
    void forwardsUserSignalsToTheCommand(String signal) throws Exception {
        program = List.of("sh", "job.sh");
        start("1h", "trap 'touch signalled' " + signal + "; touch started; " + WAIT_FOR_FINISH + "; exit 7");
        awaitFile("started");
        sendSignal(signal);
        awaitFile("signalled");

        Files.createFile(dir.resolve("finish"));
        assertThat(exitCode()).isEqualTo(7);
        assertThat(dir.resolve("err")).isEmptyFile();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 255})
    void warnsAboutProcessesThatOutliveTheLock(int code) throws Exception {
        ProcessHandle orphan = startWithOrphan("1h", "exit " + code);
        assertThat(exitCode()).isEqualTo(code);
        assertThat(requestCount("DELETE")).isPositive();
        assertThat(dir.resolve("err"))
                .content()
                .contains("still running, without the lock", Long.toString(orphan.pid()))
                .doesNotContain("signal");
        assertThat(orphan.info().command()).as("the orphan's program").isPresent();
    }

    /** The node applied the first release, so the second finds no lock. That is not a lost lease. */
    @Test
    void retriesAFailedRelease() throws Exception {
        node.on("DELETE" + LOCK_PATH, 400, HEADERS, FAILURE_PROBLEM)
                .enqueue("DELETE" + LOCK_PATH, 409, HEADERS, LOCK_LOST_PROBLEM);
        start("1h", "true");
        assertThat(exitCode()).isZero();
        assertThat(requestCount("DELETE")).isEqualTo(2);
        assertThat(dir.resolve("err")).content().doesNotContain("could not release", "lost");
    }

    @Test
    void reportsALockThatItCouldNotRelease() throws Exception {
        node.on("DELETE" + LOCK_PATH, 400, HEADERS, FAILURE_PROBLEM);
        options = List.of("-o", "json");
        start("9s", "exit 3");
        assertThat(exitCode()).isEqualTo(3);
        assertThat(dir.resolve("out")).content().contains("\"released\" : false", "\"lost\" : false");
        assertThat(dir.resolve("err")).content().contains("could not release", "gramme lock break jobs/nightly");
    }

    /** The variables pass through the real start script, whose shell may drop them. */
    @Test
    void passesVariablesWhoseNamesAShellRejects() throws Exception {
        Path launcher = Files.createDirectories(dir.resolve("bin")).resolve("gramme");
        String jars = "$_lib/gramme-cli.jar:$_lib/backup/*";
        Files.writeString(
                launcher, Files.readString(Path.of("../dist/src/bin/gramme")).replace(jars, "$CLASSES"));
        List<String> command = new ArrayList<>(List.of("sh", launcher.toString(), "lock", "run", "jobs/nightly"));
        command.addAll(List.of("--ttl", "1h", "--timeout", "1m", "-e", node.address(), "--", "env"));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(dir.resolve("out").toFile());
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME", System.getProperty("java.home"),
                        "CLASSES", System.getProperty("java.class.path"),
                        "GRAMME_DIR", dir.toString(),
                        "spring.profiles.active", "a=b\nc",
                        "empty-value", ""));
        process = builder.start();
        assertThat(exitCode()).isZero();
        assertThat(dir.resolve("out"))
                .content()
                .contains("spring.profiles.active=a=b\nc\n", "empty-value=\n")
                .doesNotContain("_GRAMME_VARIABLES");
    }
}
