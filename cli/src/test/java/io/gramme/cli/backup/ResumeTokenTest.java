package io.gramme.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.cli.backup.ResumeToken.Attempt;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ResumeTokenTest {
    @Test
    void keepsTheFirstRunOfEachOfTheLastEightAttempts() {
        List<Attempt> runs = LongStream.range(0, 20)
                .mapToObj(run -> new Attempt(100 + run, run / 2, 50))
                .toList();

        ResumeToken parsed = ResumeToken.parse(ResumeToken.of(runs, false).format("job"), "job");

        assertThat(parsed.attempts())
                .extracting(Attempt::startMillis)
                .containsExactly(104L, 106L, 108L, 110L, 112L, 114L, 116L, 118L);
    }

    @Test
    void theChecksumCoversTheChoiceToKeepKeys() {
        String ordinary = ResumeToken.of(List.of(new Attempt(2, 1, 0)), false).format("job");

        assertThatThrownBy(() -> ResumeToken.parse("keep_" + ordinary, "job")).hasMessageContaining("mistyped");
    }
}
