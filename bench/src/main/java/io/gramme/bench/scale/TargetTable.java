package io.gramme.bench.scale;

import java.io.IOException;

/** The table of a scenario with targets: a row for each target, with its figure, baseline and their ratio. */
final class TargetTable {
    private final Report report = new Report();

    /** One side of a pair. */
    interface Measurement {
        double take() throws IOException, InterruptedException;
    }

    /** Measures a pair in each round, and prints their row. The two go first alternately. */
    void compare(String row, String target, int rounds, Measurement measured, Measurement baseline)
            throws IOException, InterruptedException {
        for (int round = 0; round < rounds; round++) {
            double[] figures = new double[2];
            for (int side : new int[] {round % 2, 1 - round % 2}) {
                figures[side] = (side == 0 ? measured : baseline).take();
            }
            add(row, figures[0], figures[1]);
        }
        print(row, target);
    }

    void add(String row, double measured, double baseline) {
        report.add("measured", row, measured);
        report.add("baseline", row, baseline);
        report.add("ratio", row, measured / baseline);
    }

    /** Prints a row that has all its figures. */
    void print(String row, String target) {
        report.add("target", row, target);
        System.out.print(report.row(row));
    }

    String table() {
        return report.table();
    }
}
