package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.GrammeClient;
import io.gramme.common.text.Redaction;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** Runs the CLI as a process: colours only on terminals, exit codes and streams for scripts, and bash completion. */
class TerminalIT {
    private static final String ESCAPE = "\u001b[";

    @TempDir
    Path dir;

    private FakeNode node;

    @BeforeEach
    void start() throws IOException {
        node = new FakeNode();
        node.on("GET /v1/kv/b/none", 404, Map.of(), "{\"type\":\"x/key-not-found\",\"detail\":\"nothing here\"}");
        node.on("GET /v1/kv/b/k", 200, Map.of(), "value");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** Returns the CLI's class path. The system property names only the test runner's jar. */
    private static String classPath() {
        return Stream.of(
                        Gramme.class,
                        CommandLine.class,
                        JsonNode.class,
                        JsonFactory.class,
                        JsonInclude.class,
                        Yaml.class,
                        Redaction.class,
                        GrammeClient.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().getPath())
                .collect(Collectors.joining(File.pathSeparator));
    }

    private record Result(int code, String out, String err) {}

    private Result run(Map<String, String> environment, boolean terminal, String... args)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Dgramme.terminal=" + terminal,
                "-Dgramme.errTerminal=" + terminal,
                "-Dgramme.dir=" + dir,
                "-cp",
                classPath(),
                Gramme.class.getName()));
        command.addAll(List.of(args));
        return runProcess(command, environment);
    }

    private Result runProcess(List<String> command, Map<String, String> environment)
            throws IOException, InterruptedException {
        Path out = dir.resolve("out");
        Path err = dir.resolve("err");
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
        builder.environment().remove("NO_COLOR");
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void usesColoursOnlyOnTerminalsThatAllowThem() throws Exception {
        String[] args = {"get", "b/none", "-e", node.address()};
        Result onTerminal = run(Map.of(), true, args);
        assertThat(onTerminal.err()).contains(ESCAPE).contains("nothing here");
        assertThat(onTerminal.code()).isEqualTo(ExitCodes.NOT_FOUND);
        assertThat(run(Map.of("NO_COLOR", "1"), true, args).err()).doesNotContain(ESCAPE);
        assertThat(run(Map.of(), false, args).err()).doesNotContain(ESCAPE);
        assertThat(run(Map.of(), true, "get", "b/none", "--no-color", "-e", node.address())
                        .err())
                .doesNotContain(ESCAPE);
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void writesOnlyTheValueToAPipe() throws Exception {
        Result piped = run(Map.of("GRAMME_ENDPOINTS", "http://" + node.address()), false, "get", "b/k");
        assertThat(piped).isEqualTo(new Result(0, "value", ""));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void bashCompletesWithTheGeneratedScript() throws Exception {
        Path script = dir.resolve("completion");
        Files.writeString(
                script, InProcessCli.run(List.of("completion", "bash")).out(), StandardCharsets.UTF_8);
        String probe =
                "source " + script + "; COMP_WORDS=(gramme clu); COMP_CWORD=1; COMP_LINE='gramme clu'; COMP_POINT=10;"
                        + " _complete_gramme gramme clu gramme; echo \"${COMPREPLY[@]}\"";
        Result completed = runProcess(List.of("bash", "-c", probe), Map.of());
        assertThat(completed.out().strip()).as(completed.err()).isEqualTo("cluster");
        assertThat(InProcessCli.run(List.of("completion", "zsh")).out()).startsWith("autoload -U +X compinit");
    }
}
