package io.gramme.chaos.sim;

import static io.gramme.chaos.sim.FailureCause.of;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FailureCauseTest {
    @Test
    void ignoresStepsNodesKeysAndTimes() {
        assertThat(of("#19 at 0.2860 s: READ n1: kv/k0 was read by Quorum[replies=2, regions=[ap]] as {0.0.7:1}"))
                .isEqualTo(of("lww/k3/a was read by Quorum[replies=1, regions=null] as {}"));
        assertThat(of("consumer 1 (kv/*, part 1/1, from the start) received 4 events for 3 changes"))
                .isEqualTo(of("consumer 3 (/* with strong keys, from now) received 611 events for 242 changes"))
                .isNotEqualTo(of("consumer 1 (kv/*, part 1/1, from the start) is idle, but 900 ms behind"));
    }

    @Test
    void distinguishesWhatIsStillPending() {
        assertThat(of("not converged PT2M after healing; still pending: [n7 holds 1 hints for node 1 (n4)]"))
                .isNotEqualTo(of("not converged PT2M after healing; still pending: [kv/k1: {n1=nothing}]"));
    }

    @Test
    void identifiesAnExceptionByItsTypeAndFilesButNotItsLines() {
        String cause = of("healing: java.lang.IllegalStateException: n1 at a.B.c(B.java:12) < a.D.e(D.java:3)");

        assertThat(cause)
                .isEqualTo(of("start: java.lang.IllegalStateException: n2 at a.B.c(B.java:14) < a.D.e(D.java:5)"))
                .isNotEqualTo(of("healing: java.lang.IllegalStateException: n1 at a.B.c(B.java:12) < a.F.e(F.java:3)"))
                .isNotEqualTo(of("healing: java.lang.NullPointerException: n1 at a.B.c(B.java:12) < a.D.e(D.java:3)"));
    }
}
