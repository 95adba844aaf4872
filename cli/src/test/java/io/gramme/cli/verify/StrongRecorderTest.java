package io.gramme.cli.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.history.HistoryWriter;
import io.gramme.history.StrongCall;
import io.gramme.history.StrongReply;
import org.junit.jupiter.api.Test;

/** A run proves something only if it has stored a value or acquired a lock. */
class StrongRecorderTest {
    private final StrongRecorder recorder = new StrongRecorder(HistoryWriter.discarding());
    private final VerifyClient client = new VerifyClient("c", new RunClock(), 1, 1);

    @Test
    void deletesAloneAreInconclusive() {
        recorder.perform(client, "k", StrongCall.delete(), () -> StrongReply.applied(1));
        assertThat(recorder.counts().checkAnyWriteSucceeded().result()).isEqualTo(Verdict.Result.INCONCLUSIVE);

        recorder.perform(client, "k", StrongCall.put("v"), () -> StrongReply.applied(2));
        assertThat(recorder.counts().checkAnyWriteSucceeded()).isEqualTo(Verdict.PASSED);
    }
}
