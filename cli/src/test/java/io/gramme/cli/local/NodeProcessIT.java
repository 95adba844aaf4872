package io.gramme.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.ClosedPort;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
        assertThat(process.toHandle().isAlive()).isFalse();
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
