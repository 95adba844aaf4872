package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.GrammeClient;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;
import picocli.CommandLine;

/** Tests {@code bin/gramme}: it starts from any directory and passes its arguments unchanged under any locale. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class LauncherIT {
    private static final Path SCRIPT = Path.of("../dist/src/bin/gramme");

    /** A fake Java that prints how it was started. */
    private static final String FAKE_JAVA = """
            #!/bin/sh
            locale charmap
            for word in "$@"; do echo "[$word]"; done
            """;

    @TempDir
    Path dir;

    /** Creates an installation in the directory, with a fake Java that only prints how it was started. */
    private Path install(Path home) throws IOException {
        Path launcher = home.resolve("bin/gramme");
        Files.createDirectories(launcher.getParent());
        Files.createDirectories(home.resolve("lib/backup"));
        Files.writeString(home.resolve("lib/backup/s3.jar"), "");
        Files.copy(SCRIPT, launcher);
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (String name : List.of("gramme-cli.jar", "node.jar", "gramme-tool.jsa", "gramme-node.jsa")) {
            Files.writeString(home.resolve("lib").resolve(name), "");
        }
        Path java = dir.resolve("the jdk/bin/java");
        Files.createDirectories(java.getParent());
        Files.writeString(java, FAKE_JAVA);
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return launcher;
    }

    private String run(Map<String, String> environment, List<String> command) throws Exception {
        Path out = dir.resolve("out");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(dir.toFile())
                .redirectErrorStream(true)
                .redirectOutput(out.toFile());
        builder.environment().put("JAVA_HOME", dir.resolve("the jdk").toString());
        builder.environment().putAll(environment);
        Process process = builder.start();
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return Files.readString(out);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "my apps",
                "it's",
                "say \"hi\"",
                "caf\u00e9",
                "-dash",
                "a*b",
                "a$b`c",
                "back\\slash",
                "[x] ;&",
                "a%20#b"
            })
    void startsFromAnyDirectory(String name) throws Exception {
        assumeUtf8FileNames();
        Path home = dir.toRealPath().resolve(name).resolve("gramme");
        Path launcher = install(home);
        Path link = dir.resolve("-link");
        Files.createSymbolicLink(link, dir.relativize(dir.resolve(name).resolve("gramme/bin/gramme")));
        Map<String, String> environment = Map.of("CDPATH", dir.toString());
        for (List<String> invocation : List.of(
                List.of(launcher.toString()),
                List.of(link.toString()),
                List.of("sh", "--", "-link"),
                List.of("sh", "--", name + "/gramme/bin/gramme"))) {
            List<String> cliCommand = new ArrayList<>(invocation);
            cliCommand.addAll(List.of("put", "t/k", "two  words", "*", ""));
            assertThat(run(environment, cliCommand))
                    .contains("[-XX:SharedArchiveFile=" + home + "/lib/gramme-tool.jsa]\n")
                    .contains("[-Dgramme.home=" + home + "]\n")
                    .contains("[-cp]\n[" + home + "/lib/gramme-cli.jar:" + home + "/lib/backup/*]\n")
                    .endsWith("[io.gramme.cli.Gramme]\n[put]\n[t/k]\n[two  words]\n[*]\n[]\n");
            List<String> serverCommand = new ArrayList<>(invocation);
            serverCommand.addAll(List.of("server", "-c", "my file.yaml"));
            assertThat(run(environment, serverCommand))
                    .contains("[-XX:SharedArchiveFile=" + home + "/lib/gramme-node.jsa]\n")
                    .contains("[-cp]\n[" + home + "/lib/gramme-cli.jar:" + home + "/lib/node.jar]\n")
                    .endsWith("[server]\n[-c]\n[my file.yaml]\n");
        }
    }

    @Test
    void reportsADirectoryThatJavaCannotRunFrom() throws Exception {
        Path launcher = install(dir.resolve("a:b"));
        assertThat(run(Map.of(), List.of(launcher.toString(), "version")))
                .startsWith("gramme cannot run from ")
                .contains("colon");
    }

    /** The columns are the machine's MiB, {@code /proc/self/cgroup}, a limit's file and MiB, and the expected MiB. */
    @ParameterizedTest
    @CsvSource({
        "16384, 0::/system.slice/gramme.service, system.slice/gramme.service/memory.max, 600, 272, 102",
        "16384, 0::/system.slice/gramme.service, system.slice/gramme.service/memory.high, 600, 272, 102",
        "16384, 0::/system.slice/gramme.service, system.slice/memory.max, 1000, 500, 202",
        "16384, 0::/system.slice/gramme.service, system.slice/other.service/memory.max, 600, 1024, 1024",
        "16384, 0::/, memory.max, 2048, 1024, 464",
        "16384, 4:memory:/system.slice/g.service, memory/system.slice/g.service/memory.limit_in_bytes, 600, 272, 102",
        "16384, 4:memory:/docker/mounted-as-the-root, memory/memory.limit_in_bytes, 512, 213, 80",
        "900, 0::/, memory.max, 4096, 450, 177"
    })
    void sizesHeapAndDirectMemoryFromTheLowestLimit(ArgumentsAccessor row) throws Exception {
        Path launcher = install(dir.resolve("g"));
        Files.writeString(
                launcher,
                Files.readString(launcher).replace("/proc/", "./proc/").replace("/sys/fs/cgroup", "./cgroup"));
        write("proc/meminfo", "MemTotal:  " + row.getLong(0) * 1024 + " kB\nMemFree: 1 kB\n");
        write("proc/self/cgroup", "5:cpu,cpuacct:/\n" + row.getString(1) + "\n");
        write("cgroup/system.slice/gramme.service/memory.max", "max\n");
        write("cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
        write("cgroup/" + row.getString(2), (row.getLong(3) << 20) + "\n");
        assertThat(run(Map.of(), List.of(launcher.toString(), "server")))
                .contains("[-Xmx" + row.getString(4) + "m]", "[-XX:MaxDirectMemorySize=" + row.getString(5) + "m]");
    }

    @ParameterizedTest
    @CsvSource({
        "backup run /mnt/backup, 16384, 1024, false",
        "-p shop backup restore cart, 1024, 768, false",
        "backup -o json verify, 300, 128, false",
        "backup export cart, 1280, 1024, false",
        "backup status, 16384, 256, true",
        "export backup, 16384, 256, false",
        "-q import orders.csv, 16384, 256, false",
        "list backup, 16384, 256, true"
    })
    void givesLongCommandsTheOptimizingCompilerAndBackupsALargerHeap(
            String arguments, long machineMiB, int heapMiB, boolean shortLived) throws Exception {
        Path launcher = install(dir.resolve("g"));
        Files.writeString(launcher, Files.readString(launcher).replace("/proc/", "./proc/"));
        write("proc/meminfo", "MemTotal:  " + machineMiB * 1024 + " kB\n");

        String flags = run(Map.of(), List.of("sh", "-c", "g/bin/gramme " + arguments));

        assertThat(flags).contains("[-Xmx" + heapMiB + "m]");
        assertThat(flags.contains("TieredStopAtLevel")).isEqualTo(shortLived);
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(dir.resolve(path).getParent());
        Files.writeString(dir.resolve(path), text);
    }

    @Test
    void leavesTheUsersEnvironmentVariablesUnchanged() throws Exception {
        Path link = Files.createSymbolicLink(dir.resolve("link"), install(dir.resolve("g")));
        write("the jdk/release", "JAVA_VERSION=\"25\"\n");
        write("the jdk/bin/java", "#!/bin/sh\nenv\n");
        Map<String, String> environment = new HashMap<>();
        for (String name :
                List.of("version", "name", "value", "release", "target", "home", "command", "flags", "input")) {
            environment.put(name, "mine");
        }
        assertThat(run(environment, List.of(link.toString(), "lock", "run"))
                        .lines()
                        .filter(line -> line.endsWith("=mine")))
                .hasSize(environment.size());
    }

    /** Of two values of a flag, the JVM uses the last. */
    @Test
    void keepsTheCompilerFlagsBeforeTheUsersNodeOptions() throws Exception {
        Path launcher = install(dir.resolve("g"));
        assertThat(run(Map.of("GRAMME_NODE_OPTS", "-XX:MaxInlineLevel=15"), List.of(launcher.toString(), "server")))
                .containsSubsequence("[-XX:MaxInlineLevel=9]", "[-XX:MaxInlineLevel=15]")
                .doesNotContain("-Xmx");
    }

    @Test
    void allowsReadsTheHeapForAnOversizedKey() throws Exception {
        String launcher = install(dir.resolve("g")).toString();
        assertThat(run(Map.of(), List.of(launcher, "-o", "json", "get", "b/k"))).contains("[-Xmx1g]");
        assertThat(run(Map.of(), List.of(launcher, "version"))).contains("[-Xmx256m]");
    }

    /** SIGQUIT makes the JVM print a thread dump. */
    @Test
    void keepsTheOutputOfTheJvmOutOfTheClisStdout() throws Exception {
        Path launcher = install(dir.resolve("g"));
        assertThat(run(Map.of("GRAMME_TOOL_OPTS", "-Xmx1g"), List.of(launcher.toString(), "lock", "run")))
                .contains("[-XX:+DisplayVMOutputToStderr]");
    }

    @Test
    void reportsAJavaHomeWithoutJava() throws Exception {
        Path launcher = install(dir.resolve("g"));
        assertThat(run(Map.of("JAVA_HOME", "/removed/jdk-17.0.2"), List.of(launcher.toString(), "version")))
                .contains("JAVA_HOME is /removed/jdk-17.0.2, which has no bin/java");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.0_392", "11.0.21", "17.0.15", "24"})
    void reportsAJavaThatIsTooOld(String version) throws Exception {
        Path launcher = install(dir.resolve("g"));
        write("the jdk/release", "JAVA_VERSION=\"" + version + "\"\nJAVA_VERSION_DATE=\"2023-10-17\"\n");
        assertThat(run(Map.of(), List.of(launcher.toString(), "version")))
                .contains("the jdk/bin/java is Java " + version + ": set JAVA_HOME");
    }

    @Test
    void reportsAJavaThatIsTooOldBehindAWrapper() throws Exception {
        Path launcher = install(dir.resolve("g"));
        write(
                "the jdk/bin/java",
                "#!/bin/sh\n[ $1 = -fullversion ] && echo 'openjdk full version \"11.0.21+9\"' >&2\n");
        assertThat(run(Map.of(), List.of(launcher.toString(), "version"))).contains("is Java 11.0.21: set JAVA_HOME");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "health", "shell"})
    void allowsNativeAccessEvenIfTheFlagsAreReplaced(String command) throws Exception {
        Path launcher = install(dir.resolve("g"));
        write("the jdk/release", "JAVA_VERSION=\"25\"\n");
        Map<String, String> customOptions = Map.of("GRAMME_NODE_OPTS", "-Xmx2g", "GRAMME_TOOL_OPTS", "-Xmx1g");
        assertThat(run(customOptions, List.of(launcher.toString(), command)))
                .contains("[--enable-native-access=ALL-UNNAMED]", "[-Dsun.misc.unsafe.memory.access=allow]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C", "POSIX", "C.UTF-8", "xx_XX.UTF-8", "de_DE.ISO-8859-1"})
    void javaGetsAUtf8Locale(String locale) throws Exception {
        Path launcher = install(dir.resolve("g"));
        for (String variable : List.of("LC_ALL", "LANG", "LC_CTYPE")) {
            Map<String, String> environment = new HashMap<>(Map.of("LC_ALL", "", "LANG", "", "LC_CTYPE", ""));
            environment.put(variable, locale);
            assertThat(run(environment, List.of(launcher.toString(), "version")))
                    .startsWith("UTF-8\n")
                    .contains("[-Dgramme.userLocale=" + environment.get("LC_ALL") + "]\n");
        }
    }

    /** Runs end to end, with the real JVM and the real CLI. */
    @Test
    void preservesTheBytesOfAKeyUnderAnyLocale() throws Exception {
        assumeUtf8FileNames();
        Path home = dir.resolve("caf\u00e9 apps");
        Path launcher = install(home);
        writeCliJar(home.resolve("lib/gramme-cli.jar"));
        Files.delete(home.resolve("lib/gramme-tool.jsa"));
        Files.writeString(dir.resolve("caf\u00e9.txt"), "from a file");
        Map<String, String> cronEnvironment =
                Map.of("LC_ALL", "C", "JAVA_HOME", System.getProperty("java.home"), "GRAMME_DIR", dir.toString());
        try (FakeNode node = new FakeNode()) {
            node.on("PUT /v1/kv/t/caf%C3%A9", 204, Map.of("Gramme-Durable", "2"), "");
            node.on("PUT /v1/kv/t/caf%E9", 204, Map.of("Gramme-Durable", "2"), "");
            String putCommand = "exec '" + launcher + "' put -e " + node.address() + " ";
            // The shell generates the bytes, because Java's process API would convert them according to its locale.
            assertThat(run(cronEnvironment, List.of("sh", "-c", putCommand + "t/caf\u00e9 \u00fcber")))
                    .isEqualTo("stored t/caf\u00e9: durable on 2\n");
            assertThat(run(cronEnvironment, List.of("sh", "-c", putCommand + "t/caf\u00e9 -f caf\u00e9.txt")))
                    .isEqualTo("stored t/caf\u00e9: durable on 2\n");
            assertThat(run(cronEnvironment, List.of("sh", "-c", putCommand + "\"$(printf 't/caf\\351')\" x")))
                    .startsWith("stored t/caf");
            assertThat(node.requests)
                    .extracting(FakeNode.Request::body)
                    .containsExactly("\u00fcber", "from a file", "x");
        }
    }

    /** Only the test JVM needs UTF-8 file names; the launcher sets its own locale. */
    private static void assumeUtf8FileNames() {
        assumeThat(System.getProperty("sun.jnu.encoding")).isEqualTo("UTF-8");
    }

    private static void writeCliJar(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, Gramme.class.getName());
        String classPath = Stream.of(
                        Gramme.class,
                        CommandLine.class,
                        JsonNode.class,
                        JsonFactory.class,
                        JsonInclude.class,
                        Yaml.class,
                        GrammeClient.class)
                .map(type ->
                        type.getProtectionDomain().getCodeSource().getLocation().toString())
                .distinct()
                .collect(Collectors.joining(" "));
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        try (OutputStream out = Files.newOutputStream(jar);
                JarOutputStream archive = new JarOutputStream(out, manifest)) {
            archive.flush();
        }
    }
}
