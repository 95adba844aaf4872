package io.gramme.bench.scale;

import io.gramme.bench.ycsb.CompilerTime;
import java.io.IOException;
import java.util.List;

/** The CPU time of some processes, and the part of it that their JIT compilers used. */
record CpuNanos(long total, long jit) {
    static CpuNanos of(List<Long> pids) throws IOException {
        long jit = 0;
        for (long pid : pids) {
            jit += CompilerTime.nanos(pid);
        }
        return new CpuNanos(totalOf(pids), jit);
    }

    static long totalOf(List<Long> pids) {
        return pids.stream()
                .mapToLong(pid -> ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() -> new IllegalStateException("the measured process " + pid + " has exited"))
                        .toNanos())
                .sum();
    }

    /** The compilers' time drops when one of their threads exits, so their difference is a lower bound. */
    CpuNanos minus(CpuNanos before) {
        return new CpuNanos(total - before.total, Math.max(0, jit - before.jit));
    }

    double jitPercent() {
        return 100.0 * jit / total;
    }
}
