package io.gramme.node.replication.coordinator;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.List;

/** The source of a test's choices: seeded random values, or an enumeration of every sequence. */
public interface Choices {
    /** 0 to bound - 1. */
    int next(int bound);

    /** Whether a rare event occurs. */
    boolean rarely();

    static Choices seeded(long seed) {
        Randomness random = new SeededRandomness(seed);
        return new Choices() {
            @Override
            public int next(int bound) {
                return random.nextInt(bound);
            }

            @Override
            public boolean rarely() {
                return random.nextInt(8) == 0;
            }
        };
    }

    /** Enumerates all sequences depth first. Call {@link #advance} after each run, until it returns false. */
    final class All implements Choices {
        private final List<int[]> path = new ArrayList<>();
        private int depth;

        @Override
        public int next(int bound) {
            if (depth == path.size()) {
                path.add(new int[] {0, bound});
            }
            return path.get(depth++)[0];
        }

        @Override
        public boolean rarely() {
            return next(2) == 1;
        }

        public boolean advance() {
            depth = 0;
            while (!path.isEmpty()) {
                int[] last = path.get(path.size() - 1);
                if (++last[0] < last[1]) {
                    return true;
                }
                path.remove(path.size() - 1);
            }
            return false;
        }
    }
}
