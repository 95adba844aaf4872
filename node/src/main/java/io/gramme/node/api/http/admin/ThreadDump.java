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

    static ObjectNode now() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        ObjectNode json = Json.object();
        ArrayNode all = json.putArray("threads");
        for (ThreadInfo thread : threads.dumpAllThreads(false, false, MAX_FRAMES)) {
            long nanos = threads.isThreadCpuTimeSupported() ? threads.getThreadCpuTime(thread.getThreadId()) : -1;
            ObjectNode one = all.addObject()
                    .put("name", thread.getThreadName())
                    .put("state", thread.getThreadState().toString())
                    .put("cpuMillis", TimeUnit.NANOSECONDS.toMillis(nanos));
            if (thread.getLockName() != null) {
                one.put("waitsFor", thread.getLockName());
            }
            ArrayNode stack = one.putArray("stack");
            for (StackTraceElement frame : thread.getStackTrace()) {
                stack.add(frame.toString());
            }
        }
        return json;
    }
}
