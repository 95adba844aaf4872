package io.gramme.chaos.mutation;

import io.gramme.chaos.mutation.UnifiedDiff.PatchException;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/** Compiles mutants in a scratch directory with this JDK's compiler, and runs them in child processes. */
final class MutationHarness {
    /** Patches may change only files under this path. */
    private static final String SOURCE_ROOT = "/src/main/java/";

    private final Path root;
    private final Path scratch;
    private final String classPath;
    private final long timeoutMinutes;

    /**
     * The range of seeds to run, in ascending order.
     *
     * @param last inclusive
     * @param operations the number of operations per seed
     * @param usesTechniques whether plans keep the steps of each {@link io.gramme.chaos.swarm.Technique}
     */
    record Seeds(long first, long last, int operations, boolean usesTechniques) {
        Seeds(long first, long last, int operations) {
            this(first, last, operations, true);
        }

        Seeds only(long seed) {
            return new Seeds(seed, seed, operations, usesTechniques);
        }

        Seeds withoutTechniques() {
            return new Seeds(first, last, operations, false);
        }
    }

    /** A compiled mutation: a directory that is placed first on the class path. */
    record Mutant(Path classes, Set<String> changed) {}

    /** The run is inconclusive: its process reported no result, or never loaded the changed code. */
    static final class InconclusiveException extends Exception {
        private static final long serialVersionUID = 1L;

        InconclusiveException(String message) {
            super(message);
        }
    }

    /**
     * @param root the root of the source tree
     * @param scratch an empty directory
     * @param classPath the unmodified classes, including scenarios; relative to the working directory
     * @param timeoutMinutes the timeout after which a run is killed without a verdict
     */
    MutationHarness(Path root, Path scratch, String classPath, long timeoutMinutes) {
        this.root = root.toAbsolutePath().normalize();
        this.scratch = scratch;
        // Entries must be absolute, because a module's tests run in that module's directory.
        this.classPath = Stream.of(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !entry.isEmpty())
                .map(entry -> Path.of(entry).toAbsolutePath().normalize().toString())
                .collect(Collectors.joining(File.pathSeparator));
        this.timeoutMinutes = timeoutMinutes;
    }

    /**
     * Applies a mutation and compiles the result.
     *
     * @throws PatchException if the patch does not apply or the result does not compile
     */
    Mutant buildMutant(Mutation mutation) throws IOException, PatchException {
        return compile(mutation.name(), mutation.apply(root));
    }

    /** Compiles changed files against the unmodified classes. */
    Mutant compile(String name, Map<String, List<String>> files) throws IOException, PatchException {
        Path sources = scratch.resolve(name).resolve("sources");
        Path classes = Files.createDirectories(scratch.resolve(name).resolve("classes"));
        List<Path> sourceFiles = new ArrayList<>();
        Set<String> changed = new TreeSet<>();
        for (Map.Entry<String, List<String>> file : files.entrySet()) {
            int rootIndex = file.getKey().indexOf(SOURCE_ROOT);
            if (rootIndex < 0) {
                throw new PatchException(file.getKey() + " is not a production source file");
            }
            String source = file.getKey().substring(rootIndex + SOURCE_ROOT.length());
            Path target = sources.resolve(source);
            Files.createDirectories(parentOf(target));
            sourceFiles.add(Files.write(target, file.getValue()));
            changed.add(source.replace(".java", "").replace('/', '.'));
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter output = new StringWriter();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            List<String> options = List.of(
                    "-proc:none", "-implicit:none", "-nowarn", "-g", "-d", classes.toString(), "-cp", classPath);
            boolean compiled = compiler.getTask(
                            output, manager, null, options, null, manager.getJavaFileObjectsFromPaths(sourceFiles))
                    .call();
            if (!compiled) {
                throw new PatchException("the mutation " + name + " does not compile: " + output);
            }
        }
        return new Mutant(classes, changed);
    }

    private static Path parentOf(Path file) {
        Path parent = file.getParent();
        if (parent == null) {
            throw new IllegalArgumentException(file + " has no parent directory");
        }
        return parent;
    }

    /**
     * Runs one scenario or test in a child process.
     *
     * @param mutant {@code null} for the unmodified code
     * @param seeds ignored for a test
     */
    MutationRunResult run(Detector detector, @Nullable Mutant mutant, Seeds seeds)
            throws IOException, InterruptedException, InconclusiveException {
        Path output = scratch.resolve("output");
        Path classLoadLog = scratch.resolve("loaded");
        Process child = new ProcessBuilder(command(detector, mutant, seeds, classLoadLog))
                .directory(detector.directory(root).toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        boolean ended = false;
        try {
            ended = child.waitFor(timeoutMinutes, TimeUnit.MINUTES);
        } finally {
            child.destroyForcibly();
        }
        if (!ended) {
            throw new InconclusiveException(detector + " did not finish within " + timeoutMinutes + " minutes");
        }
        MutationRunResult result = readResult(detector, child.exitValue(), output);
        if (mutant != null) {
            checkLoaded(detector, mutant, classLoadLog);
        }
        return result;
    }

    private List<String> command(Detector detector, @Nullable Mutant mutant, Seeds seeds, Path classLoadLog) {
        List<String> command = new ArrayList<>();
        Collections.addAll(
                command,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx1g",
                "-XX:+UseSerialGC",
                // Most runs finish before the C2 compiler would pay off.
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load:file=" + classLoadLog + ":none:filecount=0",
                "-cp",
                mutant == null ? classPath : mutant.classes + File.pathSeparator + classPath);
        if (detector.kind() == Detector.Kind.SCENARIO) {
            Collections.addAll(
                    command,
                    MutationRunMain.class.getName(),
                    detector.target(),
                    seeds.first + "",
                    seeds.last + "",
                    seeds.operations + "",
                    seeds.usesTechniques + "");
        } else {
            Collections.addAll(command, "io.gramme.chaos.mutation.TestMutationRunMain", detector.target());
        }
        return command;
    }

    private static MutationRunResult readResult(Detector detector, int exitCode, Path output)
            throws IOException, InconclusiveException {
        String lastLine = "";
        // A broken process may print anything.
        for (String line : Files.readString(output, StandardCharsets.ISO_8859_1).split("\n", -1)) {
            if (MutationRunResult.isResultLine(line)) {
                return MutationRunResult.ofLine(
                        new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
            }
            lastLine = line.isBlank() ? lastLine : line;
        }
        throw new InconclusiveException(
                detector + " exited with code " + exitCode + " without a result; its last line: " + lastLine);
    }

    /** Checks that every changed class was loaded from the mutant; otherwise its survival proves nothing. */
    private static void checkLoaded(Detector detector, Mutant mutant, Path log)
            throws IOException, InconclusiveException {
        Set<String> missing = new TreeSet<>(mutant.changed);
        String sourceMarker = " source: " + mutant.classes.toUri();
        try (Stream<String> lines = Files.lines(log, StandardCharsets.ISO_8859_1)) {
            lines.filter(line ->
                            line.contains(sourceMarker.replace("file:///", "file:/")) || line.contains(sourceMarker))
                    .map(line -> line.substring(0, line.indexOf(' ')).replaceFirst("\\$.*", ""))
                    .forEach(missing::remove);
        }
        if (!missing.isEmpty()) {
            throw new InconclusiveException(detector + " did not load " + missing + " from the mutant");
        }
    }
}
