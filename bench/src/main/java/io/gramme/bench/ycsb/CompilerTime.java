package io.gramme.bench.ycsb;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the CPU time of a JVM's JIT compiler threads from Linux's {@code /proc}. */
public final class CompilerTime {
    /** Linux truncates thread names to 15 characters. */
    private static final String THREAD_NAME_SUFFIX = " CompilerThre) ";
    /** The index of {@code utime} among the fields after the name; {@code stime} is the next field. */
    private static final int UTIME_INDEX = 11;

    private static final long TICK_NANOS = 10_000_000;

    private CompilerTime() {}

    /** Returns the total CPU time of the compiler threads that currently exist in the process. */
    public static long nanos(long pid) throws IOException {
        long ticks = 0;
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads) {
                ticks += ticks(thread);
            }
        }
        return ticks * TICK_NANOS;
    }

    private static long ticks(Path thread) {
        String stat;
        try {
            stat = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return 0;
        }
        int suffixIndex = stat.indexOf(THREAD_NAME_SUFFIX);
        if (suffixIndex < 0) {
            return 0;
        }
        String[] fields =
                stat.substring(suffixIndex + THREAD_NAME_SUFFIX.length()).split(" ", -1);
        return Long.parseLong(fields[UTIME_INDEX]) + Long.parseLong(fields[UTIME_INDEX + 1]);
    }
}
