package io.gramme.node.app;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** The memory limits of this JVM. */
record JvmMemory(long heapBytes, long directBytes) {
    static JvmMemory current() {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = maxDirectMemoryOption();
        return new JvmMemory(heap, direct > 0 ? direct : heap);
    }

    /** Returns 0 if the option is not set or not known to this JVM; the limit then equals that of the heap. */
    private static long maxDirectMemoryOption() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    ? 0
                    : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException e) {
            return 0;
        }
    }
}
