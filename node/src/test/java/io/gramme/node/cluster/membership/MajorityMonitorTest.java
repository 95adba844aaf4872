package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MajorityMonitorTest {
    private static final long EVERY_MILLIS = 500;

    private final MajorityMonitor watch = new MajorityMonitor("", true);
    private final SortedMap<String, Liveness> others = new TreeMap<>();
    private boolean silent;
    private long now = 5_000;

    private String look(int times) {
        String said = "";
        for (int i = 0; i < times; i++) {
            now += EVERY_MILLIS;
            said = watch.look("n1", others, silent, now);
        }
        return said;
    }

    private void others(Liveness... states) {
        for (int i = 0; i < states.length; i++) {
            others.put("n" + (i + 2), states[i]);
        }
    }

    @Test
    void twoOfFourThatAreNotHeardAreAMinorityAndThreeAreNot() {
        others(Liveness.ALIVE, Liveness.ALIVE, Liveness.DEAD, Liveness.SUSPECT);
        assertThat(look(5)).isEmpty();
        others(Liveness.ALIVE, Liveness.LEFT);
        assertThat(look(2)).isEmpty();
        assertThat(look(1))
                .startsWith(
                        "n1 cannot reach a majority of the nodes: no contact with n3, n4, n5; either they are down or");
        others(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(look(1)).isEmpty();
    }

    @Test
    void halfOfAnEvenNumberIsNoMajority() {
        others(Liveness.DEAD);
        assertThat(look(3)).contains("no contact with n2;");
    }

    @Test
    void silenceComesBeforeTheVerdictOnEach() {
        others(Liveness.ALIVE, Liveness.ALIVE);
        assertThat(look(1)).isEmpty();
        silent = true;
        assertThat(look(1)).contains("no contact with n2, n3;");
    }

    @Test
    void aNodeThatStoodStillHearsFirst() {
        others(Liveness.ALIVE, Liveness.ALIVE);
        look(1);
        silent = true;
        for (int i = 0; i < 5; i++) {
            now += MajorityMonitor.LATE_MILLIS;
            assertThat(look(1)).isEmpty();
        }
        assertThat(look(3)).isEmpty();
        assertThat(look(1)).isNotEmpty();
    }

    @Test
    void aDoubtThatIsSoonAnsweredIsNotToldOf() {
        for (int i = 0; i < 10; i++) {
            others(Liveness.SUSPECT, Liveness.SUSPECT);
            assertThat(look(2)).isEmpty();
            others(Liveness.ALIVE, Liveness.SUSPECT);
            assertThat(look(1)).isEmpty();
        }
    }

    @Test
    void whomNobodyHasHeardOfYetMayBeStarting() {
        others(Liveness.UNKNOWN, Liveness.UNKNOWN);
        silent = true;
        assertThat(look(19)).isEmpty();
        assertThat(look(4)).isNotEmpty();
    }

    @Test
    void ofManyAFewAreNamed() {
        others(Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD, Liveness.DEAD);
        assertThat(look(3)).contains("no contact with n2, n3, n4, n5, n6 and 2 more;");
    }
}
