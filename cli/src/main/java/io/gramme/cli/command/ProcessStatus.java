package io.gramme.cli.command;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The facts about a process that {@link ProcessHandle} lacks, from {@code /proc/PID/stat}. */
public final class ProcessStatus {
    // Field numbers, as in the manual page proc(5).
    private static final int STATE = 3;
    private static final int THREADS = 20;
    private static final int START_TIME = 22;

    private ProcessStatus() {}

    /**
     * Unlike {@link ProcessHandle#isAlive}, returns false for a zombie, which has exited but whose parent has not
     * waited for it. In a container without an init process, an orphan remains a zombie forever.
     */
    public static boolean isRunning(ProcessHandle process) {
        // The state is that of the main thread. Other threads may still be working, or keep files and ports open.
        // A zombie is in state X while its parent collects it.
        boolean isZombie =
                field(process, STATE).matches("[ZX]") && field(process, THREADS).equals("1");
        return !isZombie && process.isAlive();
    }

    /** The clock ticks from the machine's boot to the start of the process; -1 if they are unknown. */
    public static long startTicks(ProcessHandle process) {
        String ticks = field(process, START_TIME);
        return ticks.isEmpty() ? -1 : Long.parseLong(ticks);
    }

    /** Returns an empty string if the process is gone, or the system has no {@code /proc}. */
    private static String field(ProcessHandle process, int number) {
        try {
            Path file = Path.of("/proc", Long.toString(process.pid()), "stat");
            String stat = Files.readString(file, StandardCharsets.ISO_8859_1);
            // The program's name, in parentheses before the state, may contain spaces.
            List<String> fields =
                    List.of(stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", -1));
            return number - STATE < fields.size() ? fields.get(number - STATE) : "";
        } catch (IOException unreadable) {
            return "";
        }
    }
}
