package io.gramme.cli.local;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ProcessStatus;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the CLI finds a node's process. A shell with the arguments of a node simulates the JVM. */
@EnabledOnOs(OS.LINUX)
class NodeProcessIT {
    private static final String ANOTHER_START_TIME = " 2020-01-01T00:00:00Z";

    @TempDir
    Path directory;

    private final List<Process> processes = new ArrayList<>();
    private ManagedNodeDirectory node;

    @BeforeEach
    void install() throws IOException {
        node = new ManagedNodeDirectory(directory);
        Files.writeString(node.configFile(), "listen: {data: '127.0.0.1:9'}\n");
    }

    @AfterEach
    void stopProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    private Process start(Path workingDirectory, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "echo; read line"));
        command.addAll(List.of(arguments));
        Process process =
                new ProcessBuilder(command).directory(workingDirectory.toFile()).start();
        processes.add(process);
        assertThat(process.getInputStream().read()).isEqualTo('\n');
        return process;
    }

    private Process startNode(Path workingDirectory) throws IOException {
        return start(
                workingDirectory,
                "io.gramme.node.app.Main",
                "server",
                "-c",
                node.configFile().toString());
    }

    private Result run(String... args) {
        List<String> allArgs = new ArrayList<>(List.of(args));
        allArgs.addAll(List.of("--dir", directory.toString()));
        return InProcessCli.run(allArgs);
    }

    @Test
    void stopsItsNodeAfterAClockStepChangedTheStartTime() throws IOException {
        Process process = startNode(directory);
        Files.writeString(directory.resolve("pid"), process.pid() + ANOTHER_START_TIME);
        assertThat(run("node", "stop").err()).contains("n1 has stopped");
        // The process is a zombie, and alive for Java, until a thread of this JVM has waited for it.
        assertThat(ProcessStatus.isRunning(process.toHandle())).isFalse();
    }

    @Test
    void doesNotPurgeTheDataOfARunningNodeWhoseProcessItCannotFind() throws IOException {
        LocalCluster cluster = LocalCluster.create(directory, 1, 27900);
        Path meta = Files.createDirectories(cluster.nodes().get(0).directory().resolve("data/meta"));
        try (FileChannel file = FileChannel.open(meta.resolve("LOCK"), CREATE, WRITE)) {
            file.lock();
            assertThat(run("local", "down", "--purge").err()).contains("n1 is running");
            assertThat(meta).exists();
        }
        assertThat(run("local", "down", "--purge").err()).contains("their data was deleted");
        assertThat(meta).doesNotExist();
    }

    @Test
    void aNodeSurvivesCtrlCWithoutSetsid() throws Exception {
        List<String> command = new ArrayList<>(ManagedNodeDirectory.detachedFromTerminal(directory.resolve("absent")));
        command.addAll(List.of("sh", "-c", "kill -s INT $$; echo survived"));
        assertThat(new ProcessBuilder(command).start().getInputStream()).hasContent("survived");
    }

    /** The parent, {@code cat}, never waits for its child, like the first process of many containers. */
    @Test
    void doesNotMistakeAZombieForARunningNode() throws IOException {
        Process parent = new ProcessBuilder("sh", "-c", "sleep 600 & exec cat")
                .directory(directory.toFile())
                .start();
        processes.add(parent);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> parent.info().command().orElse("").endsWith("cat"));
        ProcessHandle child = parent.children().findFirst().orElseThrow();
        node.writePidFile(child);
        assertThat(run("node", "stop").err()).contains("n1 has stopped");

        assertThat(child.isAlive()).as("Java's view of a zombie").isTrue();
        node.writePidFile(child);
        assertThat(node.process()).isEmpty();
    }

    /** As when a node was killed just before the command, and its process had not yet ended. */
    @Test
    void reportsANodeThatExitsWhileAnotherIsAwaited() throws IOException {
        try (FakeNode admin = new FakeNode()) {
            int adminPort = Integer.parseInt(admin.address().split(":", -1)[1]);
            LocalCluster cluster = LocalCluster.create(directory.resolve("cluster"), 2, adminPort - 1);
            for (LocalNode member : cluster.nodes()) {
                member.managedDirectory().writePidFile(start(member.directory()).toHandle());
            }
            CompletableFuture<Void> ready =
                    CompletableFuture.runAsync(() -> cluster.awaitReady(Duration.ofMinutes(1), Credentials.NONE));
            await().atMost(Duration.ofMinutes(1)).until(() -> !admin.requests.isEmpty());
            processes.get(1).destroyForcibly();
            assertThatThrownBy(ready::join).hasMessageContaining("n2 exited");
        }
    }

    @Test
    void reportsOnlyTheLogLinesOfTheStartThatFailed() throws IOException {
        Path launcher = Files.createDirectory(directory.resolve("bin")).resolve("gramme");
        Files.writeString(launcher, "#!/bin/sh\necho Invalid maximum heap size\n");
        assertThat(launcher.toFile().setExecutable(true)).isTrue();
        Files.writeString(node.logFile(), "n1 is ready\n");
        String previousHome = System.setProperty("gramme.home", directory.toString());
        try {
            node.start(Map.of());
        } finally {
            if (previousHome == null) {
                System.clearProperty("gramme.home");
            } else {
                System.setProperty("gramme.home", previousHome);
            }
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> node.lastLines(2).size() == 2);
        assertThat(node.startupFailure("n1")).hasMessage("n1 exited during startup:\n  Invalid maximum heap size");

        Files.writeString(node.logFile(), "rotated\n");
        assertThat(node.startupFailure("n1")).hasMessageEndingWith("rotated");
    }

    @Test
    void leavesAnotherProgramWithAReusedProcessIdAlone() throws IOException {
        Process process = start(directory, "editor", "server", "-c", "gramme.yaml");
        Files.writeString(directory.resolve("pid"), process.pid() + ANOTHER_START_TIME);
        Result stop = run("node", "stop");
        assertThat(stop.code()).isZero();
        assertThat(stop.err()).contains("n1 is not running");
        assertThat(process.isAlive()).isTrue();
    }

    @Test
    void refusesToStopOrRestartANodeThatSomethingElseStarted() throws IOException {
        Process process = startNode(Path.of("/"));
        for (String command : List.of("stop", "restart")) {
            assertThat(run("node", command).code()).isEqualTo(ExitCodes.CONFLICT);
        }
        assertThat(run("init", "127.0.0.1", "--force", "--no-start").err()).contains("is running on this machine");
        assertThat(node.process().map(ProcessHandle::pid)).contains(process.pid());
    }

    @Test
    void doesNotStopTheLocalNodeForACommandThatNamesAnotherOne() throws IOException {
        Process process = startNode(directory);
        node.writePidFile(process.toHandle());
        assertThat(run("node", "stop", "-e", ClosedPort.ADDRESS).code()).isEqualTo(ExitCodes.USAGE);
        assertThat(process.isAlive()).isTrue();
        assertThat(run("node", "stop", "-e", "127.0.0.1:9").err()).contains("n1 has stopped");
    }

    @Test
    void recognizesOnlyServicesThatAreNamedAfterGramme() {
        assertThat(NodeProcesses.parseService("0::/system.slice/gramme.service\n"))
                .contains("gramme");
        assertThat(NodeProcesses.parseService("2:cpu:/\n1:name=systemd:/system.slice/gramme-shop.service\n"))
                .contains("gramme-shop");
        assertThat(NodeProcesses.parseService("0::/system.slice/cron.service\n"))
                .isEmpty();
    }
}
