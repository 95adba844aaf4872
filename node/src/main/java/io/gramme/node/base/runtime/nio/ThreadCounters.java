package io.gramme.node.base.runtime.nio;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/** The operating system's counters for the calling thread. On Linux, a call takes some tens of microseconds. */
final class ThreadCounters {
    private static final String SCHEDULER_FILE = "/proc/thread-self/schedstat";
    private static final String DISK_READS = "\nread_bytes: ";
    private static final boolean HAS_SCHEDULER_FILE = !read(SCHEDULER_FILE).isEmpty();

    private ThreadCounters() {}

    /** The time on a processor and, where it is known, in the queue for one; -1 after a failure. */
    static long busyNanos() {
        if (!HAS_SCHEDULER_FILE) {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }
        String[] fields = read(SCHEDULER_FILE).split(" ", -1);
        return fields.length < 3 ? -1 : Long.parseLong(fields[0]) + Long.parseLong(fields[1]);
    }

    /** Returns -1 if the count is unknown. */
    static long diskReadBytes() {
        String text = read("/proc/thread-self/io");
        int at = text.indexOf(DISK_READS);
        return at < 0 ? -1 : Long.parseLong(text, at + DISK_READS.length(), text.indexOf('\n', at + 1), 10);
    }

    private static String read(String path) {
        try (InputStream in = new FileInputStream(path)) {
            return new String(in.readNBytes(512), StandardCharsets.US_ASCII);
        } catch (IOException unavailable) {
            return "";
        }
    }
}
