package io.gramme.chaos.run;

import io.gramme.chaos.sim.Verdict;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records one verdict per seed in ascending order, so that an interrupted run can resume. The content depends only on
 * the scenario, the number of operations and the code.
 */
final class ResultFile implements AutoCloseable {
    private final PrintWriter writer;

    private ResultFile(PrintWriter writer) {
        this.writer = writer;
    }

    /** Returns an instance that discards all results. */
    static ResultFile none() {
        return new ResultFile(new PrintWriter(Writer.nullWriter()));
    }

    /** Creates the file, or appends to it when resuming. */
    static ResultFile open(Path file, SimOptions options) throws IOException {
        if (options.output().resume() && Files.exists(file)) {
            return new ResultFile(new PrintWriter(Files.newBufferedWriter(file, StandardOpenOption.APPEND), false));
        }
        Path directory = file.toAbsolutePath().getParent();
        if (directory != null) {
            Files.createDirectories(directory);
        }
        PrintWriter writer = new PrintWriter(Files.newBufferedWriter(file));
        writer.println(header(options));
        writer.println("seed verdict trace events virtual-ms problems");
        return new ResultFile(writer);
    }

    private static String header(SimOptions options) {
        return "scenario " + options.scenario() + ", " + options.operations() + " operations a seed";
    }

    /**
     * Returns the first seed that is not in the file.
     *
     * @throws SimOptions.UsageException if the file belongs to a different run
     */
    static long firstMissingSeed(@Nullable Path file, SimOptions options)
            throws IOException, SimOptions.UsageException {
        if (file == null || !options.output().resume() || !Files.exists(file)) {
            return options.firstSeed();
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.isEmpty() || !lines.get(0).equals(header(options))) {
            throw new SimOptions.UsageException(file + " does not begin with '" + header(options) + "'");
        }
        long next = options.firstSeed();
        for (String line : lines) {
            if (line.startsWith(next + " ")) {
                next++;
            }
        }
        return next;
    }

    void add(long seed, Verdict verdict) {
        writer.printf(
                "%d %s %s %d %d %s%n",
                seed,
                verdict.passed() ? "green" : "RED",
                verdict.traceHash(),
                verdict.events(),
                verdict.virtualMillis(),
                String.join("; ", verdict.problems()));
        writer.flush();
    }

    void writeSummary(String text) {
        writer.println(text);
    }

    @Override
    public void close() {
        writer.close();
    }
}
