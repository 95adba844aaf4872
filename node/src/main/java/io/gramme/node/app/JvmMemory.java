package io.gramme.node.app;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import io.gramme.node.store.storage.Storage;
import java.lang.management.ManagementFactory;

/** The memory limits of this JVM. */
record JvmMemory(long heapBytes, long directBytes, int maxRecordBytes) {
    /** A node may hold about ten copies of a record that it merges, sends and renders at the same time. */
    private static final int RECORDS_PER_HEAP = 16;

    static JvmMemory current() {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = option("MaxDirectMemorySize");
        // Some collectors report less than -Xmx.
        int record = maxRecordBytes(Math.max(heap, option("MaxHeapSize")));
        return new JvmMemory(heap, direct > 0 ? direct : heap, record);
    }

    static int maxRecordBytes(long heapBytes) {
        long bytes = Math.max(Storage.COMMON_RECORD_BYTES, heapBytes / RECORDS_PER_HEAP);
        return (int) Math.min(bytes, TransportConfig.DEFAULTS.maxRecordBytes());
    }

    /** Returns 0 if the option is not set or not known to this JVM. */
    private static long option(String name) {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null ? 0 : Long.parseLong(jvm.getVMOption(name).getValue());
        } catch (IllegalArgumentException e) {
            return 0;
        }
    }
}
