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
    private static final String PROBLEM_SEPARATOR = " | ";
    private static final int FIELD_COUNT = 6;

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
        writer.println(options.description());
        writer.println("seed verdict trace events virtual-ms problems");
        return new ResultFile(writer);
    }

    /**
     * Adds the verdicts in the file to the report, and returns the first seed that is not in it.
     *
     * @throws SimOptions.UsageException if the file belongs to a different run
     */
    static long resume(@Nullable Path file, SimOptions options, BatchReport report)
            throws IOException, SimOptions.UsageException {
        if (file == null || !options.output().resume() || !Files.exists(file)) {
            return options.firstSeed();
        }
        List<String> lines = Files.readAllLines(file);
        if (lines.isEmpty() || !lines.get(0).equals(options.description())) {
            throw new SimOptions.UsageException(file + " does not begin with '" + options.description() + "'");
        }
        long next = options.firstSeed();
        for (String line : lines) {
            String[] fields = line.split(" ", FIELD_COUNT);
            if (next <= options.lastSeed() && line.startsWith(next + " ") && fields.length == FIELD_COUNT) {
                String problems = fields[FIELD_COUNT - 1] + PROBLEM_SEPARATOR;
                boolean passed = fields[1].equals("green");
                report.add(next++, passed ? null : problems.substring(0, problems.indexOf(PROBLEM_SEPARATOR)));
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
                String.join(PROBLEM_SEPARATOR, verdict.problems()).replace('\n', ' '));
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
