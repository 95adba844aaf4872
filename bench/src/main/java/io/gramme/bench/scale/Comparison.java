package io.gramme.bench.scale;

import java.io.IOException;
import java.util.List;

/** A workload and its baseline, whose throughputs are measured in pairs of trials. */
record Comparison(Side workload, Side baseline) {
    record Side(ComparedStore store, String name, ComparedStore.Trial turn) {
        private double measure(String row, Side otherSide) throws IOException, InterruptedException {
            return store.measure(row, turn, otherSide.store.equals(store) ? List.of() : otherSide.store.pids());
        }
    }

    /** Measures a pair of trials in each round. The two go first alternately, so that a trend favours neither. */
    void measure(BenchmarkRun run) throws IOException, InterruptedException {
        String row = workload.name + ", against " + baseline.name;
        for (int round = 0; round < run.intOption("rounds"); round++) {
            double[] rates = new double[2];
            for (int side : List.of(round % 2, 1 - round % 2)) {
                rates[side] = side == 0
                        ? workload.measure(row, baseline)
                        : baseline.measure(baseline.name + ", baseline of " + workload.name, workload);
            }
            run.report.add("ratio", row, rates[0] / rates[1]);
        }
    }
}
