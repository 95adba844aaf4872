package io.gramme.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.verify.Verdict.Result;
import io.gramme.cli.verify.VerifyReport.Check;
import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongHistory;
import io.gramme.history.StrongReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class LinearizabilityCheckTest {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final StrongHistory history = new StrongHistory(HistoryWriter.discarding());

    private VerifyReport report(int maxConfigurations) {
        Verdict verdict = LinearizabilityCheck.check(history, maxConfigurations);
        return new VerifyReport("b", List.of(new Check("strong-keys", verdict, new OperationCounts())));
    }

    @Test
    void showsTheOperationsThatLeadToAViolation() {
        history.invoke("k", "c1", StrongCall.put("a"), NANOS_PER_MILLI)
                .recordReply(StrongReply.applied(7), 2 * NANOS_PER_MILLI);
        history.invoke("k", "c2", StrongCall.put("b"), 3 * NANOS_PER_MILLI)
                .recordFailure("no-majority", 4 * NANOS_PER_MILLI);
        history.invoke("k", "c3", StrongCall.get(), 5 * NANOS_PER_MILLI)
                .recordReply(StrongReply.value("b", 8), 6 * NANOS_PER_MILLI);
        assertThat(report(100).exitCode()).isEqualTo(11);
        assertThat(report(100).text()).endsWith("""
                strong-keys: k is not linearizable
                  The longest valid order ends with:
                    CLIENT  FROM (S)    TO (S)  OPERATION
                    c1      0.001000  0.002000  put "a" -> ok, version 7
                  None of the operations in flight can come next:
                    CLIENT  FROM (S)    TO (S)  OPERATION
                    c3      0.005000  0.006000  get -> ok "b", version 8
                  The write of "b" at 0.003000 s was reported as not applied.

                result: violated
                """);
    }

    @Test
    void anAbandonedSearchIsNotAPass() {
        for (int i = 0; i < 12; i++) {
            history.invoke("k", "c" + i, StrongCall.put("v" + i), 0).recordReply(StrongReply.applied(0), 1);
        }
        history.invoke("k", "c", StrongCall.get(), 2).recordReply(StrongReply.absent(), 3);
        assertThat(report(100).result()).isEqualTo(Result.INCONCLUSIVE);
        assertThat(report(100).exitCode()).isEqualTo(12);
        assertThat(report(100_000).result()).isEqualTo(Result.VIOLATED);
    }
}
