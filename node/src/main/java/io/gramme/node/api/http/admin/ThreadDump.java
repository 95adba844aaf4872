package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.Json;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;

/** Captures a thread dump of this process as JSON. */
final class ThreadDump {
    private static final int MAX_FRAMES = 40;

    private ThreadDump() {}

    static ObjectNode capture() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        ObjectNode json = Json.object();
        ArrayNode entries = json.putArray("threads");
        for (ThreadInfo thread : threads.dumpAllThreads(false, false, MAX_FRAMES)) {
            long cpuNanos = threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.getThreadId()) : -1;
            ObjectNode entry = entries.addObject()
                    .put("name", thread.getThreadName())
                    .put("state", thread.getThreadState().toString())
                    .put("cpuMillis", TimeUnit.NANOSECONDS.toMillis(cpuNanos));
            if (thread.getLockName() != null) {
                entry.put("waitsFor", thread.getLockName());
            }
            ArrayNode stack = entry.putArray("stack");
            for (StackTraceElement frame : thread.getStackTrace()) {
                stack.add(frame.toString());
            }
        }
        return json;
    }
}
