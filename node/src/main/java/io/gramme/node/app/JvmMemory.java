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

    /** G1 may need twice a large value's size, and rendering needs more. Unsent responses are in direct memory. */
    long readMemoryBytes() {
        return Math.min(heapBytes / 8, directBytes / 3);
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
