package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MajorityMonitorTest {
    private static final long EVERY_MILLIS = 500;

    private final MajorityMonitor monitor = new MajorityMonitor("", true);
    private final SortedMap<String, Liveness> others = new TreeMap<>();
    private boolean silent;
    private long now = 5_000;

    private String check(int times) {
        String report = "";
        for (int i = 0; i < times; i++) {
            now += EVERY_MILLIS;
            report = monitor.check("n1", others, silent, now);
        }
        return report;
    }

    private void others(Liveness... states) {
        for (int i = 0; i < states.length; i++) {
            others.put("n" + (i + 2), states[i]);
        }
    }

    @Test
    void twoReachableOfFourAreAMinorityAndThreeAreNot() {
        others(Liveness.ALIVE, Liveness.ALIVE, Liveness.DEAD, Liveness.SUSPECT);
        assertThat(check(5)).isEmpty();
        others(Liveness.ALIVE, Liveness.LEFT);
        assertThat(check(2)).isEmpty();
        assertThat(check(1))
                .startsWith(
                        "n1 cannot reach a majority of the nodes: no contact with n3, n4, n5; either they are down or");
        others(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(check(1)).isEmpty();
    }

    @Test
    void halfOfAnEvenNumberIsNoMajority() {
        others(Liveness.DEAD);
        assertThat(check(3)).contains("no contact with n2;");
    }

    @Test
    void reportsSilenceBeforeAnyPeerIsSuspected() {
        others(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(check(1)).isEmpty();
        silent = true;
        assertThat(check(1)).contains("no contact with n2, n3;");
    }

    @Test
    void aStalledNodeWaitsForMessagesBeforeItReports() {
        others(Liveness.ALIVE, Liveness.ALIVE);
        check(1);
        silent = true;
        for (int i = 0; i < 5; i++) {
            now += MajorityMonitor.LATE_MILLIS;
            assertThat(check(1)).isEmpty();
        }
        assertThat(check(3)).isEmpty();
        assertThat(check(1)).isNotEmpty();
    }

    @Test
    void aBriefSuspicionIsNotReported() {
        for (int i = 0; i < 10; i++) {
            others(Liveness.SUSPECT, Liveness.SUSPECT);
            assertThat(check(2)).isEmpty();
            others(Liveness.ALIVE, Liveness.SUSPECT);
            assertThat(check(1)).isEmpty();
        }
    }

    @Test
    void membersNotYetSeenGetTimeToStart() {
        others(Liveness.UNKNOWN, Liveness.UNKNOWN);
        silent = true;
        assertThat(check(19)).isEmpty();
        assertThat(check(4)).isNotEmpty();
    }

    @Test
    void namesOnlyAFewOfManyMissingMembers() {
        others(Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD);
        assertThat(check(3)).contains("no contact with n2, n3, n4, n5, n6 and 2 more;");
    }
}
