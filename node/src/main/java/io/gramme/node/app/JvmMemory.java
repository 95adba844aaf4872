package io.gramme.node.app;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/** The memory limits of this JVM. */
record JvmMemory(long heapBytes, long directBytes) {
    static JvmMemory now() {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = directOption();
        return new JvmMemory(heap, direct > 0 ? direct : heap);
    }

    /** Returns 0 if the option is not set or not known to this JVM; the limit then equals that of the heap. */
    private static long directOption() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    ? 0
                    : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException notHotSpot) {
            return 0;
        }
    }
}
