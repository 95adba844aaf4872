package io.gramme.node.store.causality;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The model against the oracle. More steps: {@code -Dcausality.steps=1000000}; one seed again:
 * {@code -Dcausality.seed=N} (the kind is in the failure's message).
 */
@Tag("full")
class RecordModelSimTest {
    private static final int STEPS_PER_RUN = 120;
    private static final long STEPS = Long.getLong("causality.steps", 60_000);

    @ParameterizedTest
    @EnumSource(RecordModel.Kind.class)
    void everyReplicaAgreesWithTheOracleAfterEveryStep(RecordModel.Kind kind) {
        long stepsForKind = kind == RecordModel.Kind.KEEP ? STEPS * 6 / 10 : STEPS * 2 / 10;
        Long requestedSeed = Long.getLong("causality.seed");
        long firstSeed = requestedSeed == null ? 0 : requestedSeed;
        long lastSeed = requestedSeed == null ? stepsForKind / STEPS_PER_RUN : requestedSeed;
        for (long seed = firstSeed; seed <= lastSeed; seed++) {
            run(seed, kind);
        }
    }

    private static void run(long seed, RecordModel.Kind kind) {
        try {
            new RecordModel(seed, kind).run(STEPS_PER_RUN);
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    kind + " seed " + seed + " (-Dcausality.seed=" + seed + "): " + failure.getMessage(), failure);
        }
    }
}
