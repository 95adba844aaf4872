package io.gramme.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.verify.SetHistory.WriteOutcome;
import io.gramme.cli.verify.Verdict.Result;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SetHistoryTest {
    private final SetHistory history = new SetHistory();

    @BeforeEach
    void recordWrites() {
        history.onWritten("k", "owned", WriteOutcome.ON_AN_OWNER, 1_500_000_000L);
        history.onWritten("k", "hinted", WriteOutcome.ONLY_ON_FALLBACKS, 2);
        history.onWritten("k", "unknown", WriteOutcome.UNKNOWN, 3);
        history.onWritten("k", "refused", WriteOutcome.NOT_APPLIED, 4_000_000_000L);
    }

    private Verdict verdictAfterRead(boolean fromAllOwners, String... elements) {
        history.onRead("k", Set.of(elements), fromAllOwners);
        return history.check();
    }

    @Test
    void aWriteWithAnUnknownOutcomeMayAppearOrNot() {
        assertThat(verdictAfterRead(false, "owned", "hinted")).isEqualTo(Verdict.PASSED);
        assertThat(verdictAfterRead(true, "owned", "hinted", "unknown")).isEqualTo(Verdict.PASSED);
        assertThat(history.isComplete("k")).isTrue();
    }

    @Test
    void anAcknowledgedWriteThatNoOwnerHasIsLost() {
        Verdict verdict = verdictAfterRead(true, "hinted");
        assertThat(verdict.result()).isEqualTo(Result.VIOLATED);
        assertThat(verdict.counterexample()).containsExactly("k lacks \"owned\", which was acknowledged at 1.500000 s");
        assertThat(history.isComplete("k")).isFalse();
    }

    @Test
    void aMissingWriteThatMayBeOnAnotherNodeIsInconclusive() {
        assertThat(verdictAfterRead(false, "hinted").result()).isEqualTo(Result.INCONCLUSIVE);
        assertThat(verdictAfterRead(true, "owned").result()).isEqualTo(Result.INCONCLUSIVE);
    }

    @Test
    void aWriteThatWasReportedAsNotAppliedMustNotAppear() {
        Verdict verdict = verdictAfterRead(false, "owned", "hinted", "refused", "\u001b[2J");
        assertThat(verdict.result()).isEqualTo(Result.VIOLATED);
        assertThat(verdict.counterexample())
                .containsExactly(
                        "k contains \"\\u001b[2J\", which this run did not write",
                        "k contains \"refused\", which was reported as not applied at 4.000000 s");
    }
}
