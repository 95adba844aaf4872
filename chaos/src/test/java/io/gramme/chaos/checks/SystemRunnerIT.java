package io.gramme.chaos.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code .ci/system} in a small repository, whose checks append their names to a journal. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
@Timeout(300)
class SystemRunnerIT {
    /** Waits in its first attempt, and passes in the second, if it gets its progress again. */
    private static final String WAITS_ONCE =
            "[ -e $progress/began ] || { touch $progress/began; echo $$ >$T/$0.new; mv $T/$0.new $T/$0.pid; exec sleep 300; }";

    private record Run(Process process, Path log) {
        String output() throws IOException {
            return Files.readString(log);
        }

        String outputAfterExit(int expectedCode) throws Exception {
            int code = process.waitFor();
            assertThat(code).as(output()).isEqualTo(expectedCode);
            return output();
        }
    }

    private final List<Process> started = new ArrayList<>();

    @TempDir
    Path temporary;

    private Path repository;
    private Path verdicts;

    @BeforeEach
    void createRepository() throws Exception {
        repository =
                Files.createDirectories(temporary.resolve("the repository/.ci")).getParent();
        verdicts = temporary.resolve("state/gramme-system/verdicts.tsv");
        for (String script : List.of(".ci/system", ".ci/lib.sh", ".ci/verdicts.sh")) {
            writeProgram(repository.resolve(script), Files.readString(Path.of("..", script)));
        }
        writeProgram(repository.resolve("gramme"), "#!/bin/sh\necho >>$T/builds\n");
        Files.writeString(repository.resolve(".gitignore"), "target/\n");
        Path programs = Files.createDirectory(temporary.resolve("bin"));
        writeProgram(programs.resolve("ip"), "#!/bin/sh\n");
        writeProgram(programs.resolve("vmstat"), """
                #!/bin/sh
                if [ -e $T/busy ]; then sleep 1; user=100; else user=0; fi
                echo 1 0 0 0 0 0 0 0 0 0 0 0 $user 0 $((100 - user)) 0 0
                """);
        start("git", "init", "-q").outputAfterExit(0);
    }

    @AfterEach
    void stopRuns() throws InterruptedException {
        for (Process process : started) {
            process.destroy();
            process.waitFor();
        }
    }

    @Test
    void aRunThatIsKilledTwiceRepeatsNoFinishedCheck() throws Exception {
        commit(check("a", "true"), check("b", WAITS_ONCE), check("c", WAITS_ONCE), check("d", "true"));

        Run first = system();
        ProcessHandle survivor = awaitCheck("b");
        first.process().destroyForcibly().waitFor();
        assertThat(survivor.isAlive()).isTrue();
        Run second = system();
        ProcessHandle interrupted = awaitCheck("c");
        awaitUntil(() -> !survivor.isAlive());
        second.process().destroy();
        assertThat(second.outputAfterExit(1)).contains("interrupted");
        awaitUntil(() -> !interrupted.isAlive());

        assertThat(system().outputAfterExit(0))
                .contains("is verified: all 4 checks passed")
                .containsPattern("c +[0-9]+ s  passed; interruptions: 1\nd +[0-9]+ s  passed\n");
        assertThat(journal()).containsExactly("a", "b", "b", "c", "c", "d");
        assertThat(Files.readAllLines(verdicts).subList(1, 5))
                .allMatch(row -> row.matches("[a-d]\t[0-9a-f]{40,}\tpassed\t[0-9]+\t0\t[01]"));
    }

    @Test
    void refusesToContinueOnAnotherCommit() throws Exception {
        String original = commit(check("a", "true"), check("b", "true"));
        assertThat(system("--commit", "HEAD", "a").outputAfterExit(0)).contains("is not verified");
        commit(check("a", "true"), check("b", "false"));
        String before = Files.readString(verdicts);

        assertThat(system().outputAfterExit(2)).contains("--commit " + original.substring(0, 10));

        assertThat(verdicts).hasContent(before);
        assertThat(system("--commit", original).outputAfterExit(0)).contains("is verified");
        assertThat(journal()).containsExactly("a", "b");
    }

    @Test
    void checksSeeOnlyTheCommit() throws Exception {
        Files.writeString(repository.resolve("file"), "committed");
        commit(
                check("a", "echo changed >file; touch left"),
                check(
                        "b",
                        "grep -x committed file && [ ! -e left ] && [ ! -e untracked ] && [ -z \"$GRAMME_IMAGE$MAVEN_ARGS\" ]"));
        Files.writeString(repository.resolve("file"), "edited");
        Files.writeString(repository.resolve("untracked"), "");

        String output = start("env", "GRAMME_IMAGE=other", "MAVEN_ARGS=-DskipTests", ".ci/system")
                .outputAfterExit(0);

        assertThat(output).contains("uncommitted changes");
        assertThat(repository.resolve("file")).hasContent("edited");
        assertThat(system("b").outputAfterExit(1)).containsPattern("b +[0-9]+ s  FAILED");
    }

    @Test
    void savesAFailureAfterItsOutputHasBeenClosed() throws Exception {
        commit(check("a", "until [ -e $T/closed ]; do sleep 0.1; done; false"));

        start("sh", "-c", ".ci/system | { head -n 1; exec <&-; touch $T/closed; }")
                .outputAfterExit(0);

        assertThat(Files.readString(verdicts)).contains("\tfailed\t");
    }

    @Test
    void anEditOfTheCloneVerifiesNothing() throws Exception {
        commit(check("a", "false"));
        system().outputAfterExit(1);
        Path clone = verdicts.resolveSibling("clone");
        Files.writeString(clone.resolve(".ci/checks.txt"), check("a", "true"));

        assertThat(start(clone + "/.ci/system", "--repeat-failed").outputAfterExit(1))
                .contains("is not verified");
    }

    @Test
    void leavesTheRepositoryAloneInAGitHook() throws Exception {
        commit(check("a", "true"));

        start("env", "GIT_DIR=" + repository + "/.git", ".ci/system").outputAfterExit(0);

        start("git", "symbolic-ref", "HEAD").outputAfterExit(0);
    }

    @Test
    void refusesAListThatWouldLoseACheck() throws Exception {
        commit(check("a", "false"), check("a", "true"));
        assertThat(system().outputAfterExit(2)).contains("two checks named a");
        commit(check("full_disks", "true"));
        assertThat(system().outputAfterExit(2)).contains("not: full_disks|");
    }

    @Test
    void aSkippedCheckFailsTheRunUntilAnotherMachinePassesIt() throws Exception {
        commit(check("a", "true"), check("b", "[ -e $T/capable ] || exit 77"));
        assertThat(system().outputAfterExit(1)).contains("SKIPPED", "is not verified");
        system("b").outputAfterExit(1);

        Path other = Files.createDirectory(temporary.resolve("other machine"));
        String asSavedOnWindows = "\uFEFF" + Files.readString(verdicts).strip().replace("\n", "\r\n");
        Files.writeString(other.resolve("verdicts.tsv"), asSavedOnWindows);
        Files.createFile(temporary.resolve("capable"));

        assertThat(system("--directory", "../other machine").outputAfterExit(0)).contains("is verified");
        assertThat(journal()).containsExactly("a", "b", "b", "b");
    }

    @Test
    void aTestThatEndsOnAnAssumptionSkipsItsCheckUnlessAnotherModuleRanIt() throws Exception {
        String testCase = "  <testcase name=\"needsIpv6\" classname=\"NetworkIT\" time=\"0\">\n";
        Files.writeString(repository.resolve("ran.txt"), testCase);
        Files.writeString(
                repository.resolve("aborted.txt"),
                testCase + "    <skipped type=\"org.opentest4j.TestAbortedException\">\n");
        String report =
                "mkdir -p %1$s/target/failsafe-reports; cp %1$s.txt %1$s/target/failsafe-reports/TEST-NetworkIT.xml; ";
        String aborts = "sleep 0.1; " + report.formatted("aborted");
        commit(check("a", aborts), check("b", "true"), check("c", aborts + report.formatted("ran")));

        assertThat(system().outputAfterExit(1))
                .contains("NetworkIT.needsIpv6")
                .containsPattern("a +[0-9]+ s  SKIPPED\nb +[0-9]+ s  passed\nc +[0-9]+ s  passed");
    }

    @Test
    void aFailedCheckIsRepeatedOnlyOnRequestAndItsFailureIsKept() throws Exception {
        commit(check("a", "echo the cause; sleep 0.1; echo dump >>crash.log; [ -e $T/fixed ]"), check("b", "true"));
        system().outputAfterExit(1);
        Files.createFile(temporary.resolve("fixed"));

        assertThat(system().outputAfterExit(1)).contains("FAILED");
        assertThat(system("--repeat-failed").outputAfterExit(0)).contains("the cause", "passed; earlier failures: 1");

        assertThat(journal()).containsExactly("a", "b", "a");
        assertThat(verdicts.getParent()).isDirectoryRecursivelyContaining("glob:**/a-failure-1/crash.log");
    }

    @Test
    void aCheckThatNeedsAnIdleMachineRunsAlone() throws Exception {
        String waitsForRelease = "until [ -e $T/released ]; do sleep 0.1; done";
        commit(check("alone", waitsForRelease).replace("|any|", "|idle|"), check("other", "true"));
        Path busy = Files.createFile(temporary.resolve("busy"));

        Run alone = system("--commit", "HEAD", "alone");
        awaitUntil(() -> alone.output().contains("waiting for an idle machine"));
        assertThat(journal()).isEmpty();
        Files.delete(busy);
        awaitUntil(() -> journal().contains("alone"));
        Run other = system("other");
        awaitUntil(() -> other.output().contains("waiting for a check of another run"));
        assertThat(system().outputAfterExit(2)).contains("another run is using");
        assertThat(journal()).containsExactly("alone");
        assertThat(Files.readAllLines(temporary.resolve("builds"))).hasSize(1);
        Files.createFile(temporary.resolve("released"));

        alone.outputAfterExit(0);
        other.outputAfterExit(0);
    }

    @Test
    void refusesWrongUsageWithoutRunningACheck() throws Exception {
        commit(check("a", "true"));

        assertThat(system("a", "b").outputAfterExit(2)).contains("unknown check 'b'");
        assertThat(system("--commit", "none").outputAfterExit(2)).contains("no commit 'none'");
        assertThat(system("--directory", ".").outputAfterExit(2)).contains("is not empty");
        Files.createDirectories(verdicts.getParent());
        Files.writeString(verdicts, "a\tpassed\n");
        assertThat(system().outputAfterExit(2)).contains("not a verdict: a\tpassed");
        assertThat(journal()).isEmpty();
    }

    private static String check(String name, String command) {
        return name + "|any|echo " + name + " >>$T/journal; " + command + "|a check";
    }

    private String commit(String... checks) throws Exception {
        Files.write(repository.resolve(".ci/checks.txt"), List.of(checks));
        String git = "git -c user.name=test -c user.email=test@localhost -c commit.gpgsign=false";
        return start("sh", "-c", "git add . && " + git + " commit -qm Checks && git rev-parse HEAD")
                .outputAfterExit(0)
                .strip();
    }

    private Run system(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(repository + "/.ci/system"));
        command.addAll(List.of(arguments));
        return start(command.toArray(String[]::new));
    }

    private Run start(String... command) throws IOException {
        Path log = Files.createTempFile(temporary, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(repository.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
        builder.environment().put("T", temporary.toString());
        builder.environment().put("TMPDIR", temporary.toString());
        builder.environment().put("XDG_STATE_HOME", temporary + "/state");
        builder.environment().merge("PATH", temporary + "/bin:", (path, programs) -> programs + path);
        started.add(builder.start());
        return new Run(started.get(started.size() - 1), log);
    }

    private ProcessHandle awaitCheck(String name) throws IOException {
        Path file = temporary.resolve(name + ".pid");
        awaitUntil(() -> Files.exists(file));
        return ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
    }

    private List<String> journal() throws IOException {
        Path journal = temporary.resolve("journal");
        return Files.exists(journal) ? Files.readAllLines(journal) : List.of();
    }

    private static void awaitUntil(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2)).until(condition);
    }

    private static void writeProgram(Path file, String text) throws IOException {
        Files.setPosixFilePermissions(Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
