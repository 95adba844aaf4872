package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MajorityMonitorTest {
    private static final long INTERVAL_MILLIS = 500;

    private final MajorityMonitor monitor = new MajorityMonitor("", true);
    private final SortedMap<String, Liveness> peers = new TreeMap<>();
    private boolean silent;
    private long nowMillis = 5_000;

    private String check(int times) {
        String report = "";
        for (int i = 0; i < times; i++) {
            nowMillis += INTERVAL_MILLIS;
            report = monitor.check("n1", peers, silent, nowMillis);
        }
        return report;
    }

    private void setPeers(Liveness... states) {
        for (int i = 0; i < states.length; i++) {
            peers.put("n" + (i + 2), states[i]);
        }
    }

    @Test
    void twoReachableOfFourAreAMinorityAndThreeAreNot() {
        setPeers(Liveness.ALIVE, Liveness.ALIVE, Liveness.DEAD, Liveness.SUSPECT);
        assertThat(check(5)).isEmpty();
        setPeers(Liveness.ALIVE, Liveness.LEFT);
        assertThat(check(2)).isEmpty();
        assertThat(check(1))
                .startsWith(
                        "n1 cannot reach a majority of the nodes: no contact with n3, n4, n5; either they are down or");
        setPeers(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(check(1)).isEmpty();
    }

    @Test
    void halfOfAnEvenNumberIsNoMajority() {
        setPeers(Liveness.DEAD);
        assertThat(check(3)).contains("no contact with n2;");
    }

    @Test
    void reportsSilenceBeforeAnyPeerIsSuspected() {
        setPeers(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(check(1)).isEmpty();
        silent = true;
        assertThat(check(1)).contains("no contact with n2, n3;");
    }

    @Test
    void aStalledNodeWaitsForMessagesBeforeItReports() {
        setPeers(Liveness.ALIVE, Liveness.ALIVE);
        check(1);
        silent = true;
        for (int i = 0; i < 5; i++) {
            nowMillis += MajorityMonitor.PAUSE_THRESHOLD_MILLIS;
            assertThat(check(1)).isEmpty();
        }
        assertThat(check(3)).isEmpty();
        assertThat(check(1)).isNotEmpty();
    }

    @Test
    void aBriefSuspicionIsNotReported() {
        for (int i = 0; i < 10; i++) {
            setPeers(Liveness.SUSPECT, Liveness.SUSPECT);
            assertThat(check(2)).isEmpty();
            setPeers(Liveness.ALIVE, Liveness.SUSPECT);
            assertThat(check(1)).isEmpty();
        }
    }

    @Test
    void membersNotYetSeenGetTimeToStart() {
        setPeers(Liveness.UNKNOWN, Liveness.UNKNOWN);
        silent = true;
        assertThat(check(19)).isEmpty();
        assertThat(check(4)).isNotEmpty();
    }

    @Test
    void namesOnlyAFewOfManyMissingMembers() {
        setPeers(
                Liveness.DEAD,
                Liveness.DEAD,
                Liveness.DEAD,
                Liveness.DEAD,
                Liveness.DEAD,
                Liveness.DEAD,
                Liveness.DEAD);
        assertThat(check(3)).contains("no contact with n2, n3, n4, n5, n6 and 2 more;");
    }
}
