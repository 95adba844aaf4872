package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Nodes of two releases in every order that an operator may try. Each step succeeds or is refused with a reason. */
class LevelOrdersSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);
    private static final String WORKS = "works";

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.gramme");
    private final SimCluster cluster = new SimCluster(417);
    private final Map<Integer, Process> nodes = new TreeMap<>();

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    /**
     * An operator's steps and their outcome.
     *
     * @param initialMembers a letter for each node: O for the older release, N for the newer
     * @param steps a node's number and the release that it is started with, {@code kill} and a number, or {@code raise}
     * @param expected the outcome of the last step; the earlier ones succeed
     */
    record Order(String initialMembers, String steps, String expected) {}

    static Stream<Order> orders() {
        String upgraded = "1 new, 2 new, 3 new, ";
        return Stream.of(
                new Order("OOO", "2 new", WORKS),
                new Order("OOO", "4 new", WORKS),
                new Order("OON", "4 old", WORKS),
                new Order("OOO", "1 new, 4 old", WORKS),
                new Order("OOO", upgraded + "1 old", WORKS),
                new Order("OOO", upgraded + "1 old, 2 old, 3 old", WORKS),
                new Order(
                        "OOO",
                        upgraded + "1 old, raise",
                        "n1 (alive) runs a release that supports only feature level 1"),
                new Order("OOO", "1 new, 2 new, raise", "n3 (alive) runs a release that supports only feature level 1"),
                new Order(
                        "OOO",
                        "1 new, 2 new, kill 3, raise",
                        "n3 (dead) runs a release that supports only feature level 1"),
                new Order(
                        "OOO",
                        upgraded + "4 old, raise",
                        "n4 (alive) runs a release that supports only feature level 1"),
                new Order("OOO", upgraded + "raise, raise", WORKS),
                new Order("OOO", upgraded + "raise, 4 new", WORKS),
                new Order("OOO", upgraded + "raise, 3 old", "start release 0.2 or a newer one"),
                new Order("OOO", upgraded + "raise, 4 old", "upgrade the older node to release 0.2 or later"),
                new Order("OOO", upgraded + "kill 3, raise, 3 new", WORKS),
                new Order("NNN", "3 old", "start release 0.2 or a newer one"),
                new Order("NNN", "4 old", "upgrade the older node to release 0.2 or later"));
    }

    @ParameterizedTest
    @MethodSource("orders")
    void succeedsOrIsRefusedWithAReason(Order order) throws Exception {
        for (int i = 0; i < 3; i++) {
            nodes.put(i + 1, cluster.start(spec(i + 1, order.initialMembers.charAt(i) == 'O')));
        }
        cluster.runUntil("all serve", () -> nodes.values().stream().allMatch(LevelOrdersSimTest::serves));
        cluster.run(Duration.ofSeconds(5));
        List<String> steps = List.of(order.steps.split(", "));
        for (String step : steps.subList(0, steps.size() - 1)) {
            assertThat(runStep(step)).as(step).isEqualTo(WORKS);
        }
        log.list.clear();
        String last = steps.get(steps.size() - 1);
        assertThat(runStep(last)).as(last).contains(order.expected);
        assertThat(cluster.alive().stream().filter(node -> node.ring() != null && node.spec.at.port() != 7372))
                .as("the members go on")
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(LevelOrdersSimTest::serves);
    }

    private static Spec spec(int number, boolean old) {
        Spec spec = new Spec("n" + number, 6972 + 100 * number, PORTS).with("cluster.secret", "the secret of all");
        spec.maxLevel = old ? FeatureLevel.FIRST : SimCluster.NEW_RELEASE;
        return spec;
    }

    private static boolean serves(Process node) {
        return node.node.isReady() && node.node.views(0).current().mayCoordinate();
    }

    /** Runs one step, and returns {@link #WORKS} or the error message. */
    private String runStep(String step) {
        if (step.equals("raise")) {
            return raiseLevel();
        }
        if (step.startsWith("kill ")) {
            nodes.get(Integer.parseInt(step.substring(5))).kill();
            cluster.run(Duration.ofSeconds(30));
            return WORKS;
        }
        int number = Integer.parseInt(step.substring(0, 1));
        boolean old = step.endsWith("old");
        Process before = nodes.get(number);
        Spec spec = before == null ? spec(number, old) : before.spec;
        if (before != null && cluster.alive().contains(before)) {
            before.stop();
        }
        spec.maxLevel = old ? FeatureLevel.FIRST : SimCluster.NEW_RELEASE;
        try {
            Process now = cluster.start(spec);
            nodes.put(number, now);
            cluster.run(Duration.ofSeconds(20));
            boolean isIn = number > 3 ? now.ring() != null : serves(now);
            return isIn ? WORKS : logText();
        } catch (IOException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private String raiseLevel() {
        List<PlanResult> results = new ArrayList<>();
        Process node = nodes.get(2);
        node.node.control().execute(() -> node.node.moves().levels().raise(results::add));
        cluster.runUntil("it is answered", () -> !results.isEmpty());
        return results.get(0) instanceof PlanResult.Refused refused ? refused.text() : WORKS;
    }

    private String logText() {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList()
                .toString();
    }
}
