package io.gramme.node.cluster.topology;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gramme.node.app.SimCluster;
import io.gramme.node.app.SimCluster.Process;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Nodes of two releases in every order that an operator may try. Each step succeeds or is refused with a reason. */
@Tag("full")
class UpgradeOrderSimTest {
    private static final List<Integer> PORTS = List.of(7072, 7172, 7272);
    private static final String RELEASE = FeatureLevel.SUPPORTED.release();
    private static final String SUCCESS = "works";

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.gramme");
    private final SimCluster cluster = new SimCluster(417);
    private final Map<Integer, Process> nodes = new TreeMap<>();

    @BeforeEach
    void attachLogAppender() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void detachLogAppender() {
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
        String upgradeAllSteps = "1 new, 2 new, 3 new, ";
        return Stream.of(
                new Order("OOO", "2 new", SUCCESS),
                new Order("OOO", "4 new", SUCCESS),
                new Order("OON", "4 old", SUCCESS),
                new Order("OOO", "1 new, 4 old", SUCCESS),
                new Order("OOO", upgradeAllSteps + "1 old", SUCCESS),
                new Order("OOO", upgradeAllSteps + "1 old, 2 old, 3 old", SUCCESS),
                new Order(
                        "OOO",
                        upgradeAllSteps + "1 old, raise",
                        "n1 (alive) runs a release that supports only feature level 1"),
                new Order("OOO", "1 new, 2 new, raise", "n3 (alive) runs a release that supports only feature level 1"),
                new Order(
                        "OOO",
                        "1 new, 2 new, kill 3, raise",
                        "n3 (dead) runs a release that supports only feature level 1"),
                new Order(
                        "OOO",
                        upgradeAllSteps + "4 old, raise",
                        "n4 (alive) runs a release that supports only feature level 1"),
                new Order("OOO", upgradeAllSteps + "raise, raise", SUCCESS),
                new Order("OOO", upgradeAllSteps + "raise, 4 new", SUCCESS),
                new Order("OOO", upgradeAllSteps + "raise, 3 old", "start release " + RELEASE + " or a newer one"),
                new Order(
                        "OOO",
                        upgradeAllSteps + "raise, 4 old",
                        "upgrade the older node to release " + RELEASE + " or later"),
                new Order("OOO", upgradeAllSteps + "kill 3, raise, 3 new", SUCCESS),
                new Order("NNN", "3 old", "start release " + RELEASE + " or a newer one"),
                new Order("NNN", "4 old", "upgrade the older node to release " + RELEASE + " or later"));
    }

    @ParameterizedTest
    @MethodSource("orders")
    void succeedsOrIsRefusedWithAReason(Order order) throws Exception {
        for (int i = 0; i < 3; i++) {
            nodes.put(i + 1, cluster.start(spec(i + 1, order.initialMembers.charAt(i) == 'O')));
        }
        cluster.runUntil("all serve", () -> nodes.values().stream().allMatch(UpgradeOrderSimTest::isServing));
        cluster.run(Duration.ofSeconds(5));
        List<String> steps = List.of(order.steps.split(", "));
        for (String step : steps.subList(0, steps.size() - 1)) {
            assertThat(runStep(step)).as(step).isEqualTo(SUCCESS);
        }
        log.list.clear();
        String lastStep = steps.get(steps.size() - 1);
        assertThat(runStep(lastStep)).as(lastStep).contains(order.expected);
        assertThat(cluster.alive().stream().filter(node -> node.ring() != null && node.spec.address.port() != 7372))
                .as("the members keep serving")
                .hasSizeGreaterThanOrEqualTo(2)
                .allMatch(UpgradeOrderSimTest::isServing);
    }

    private static Spec spec(int number, boolean olderRelease) {
        Spec spec = new Spec("n" + number, 6972 + 100 * number, PORTS).with("cluster.secret", "the secret of all");
        spec.maxLevel = olderRelease ? FeatureLevel.FIRST : FeatureLevel.SUPPORTED;
        return spec;
    }

    private static boolean isServing(Process node) {
        return node.node.isReady() && node.node.views(0).current().mayCoordinate();
    }

    /** Runs one step, and returns {@link #SUCCESS} or the error message. */
    private String runStep(String step) {
        if (step.equals("raise")) {
            return raiseLevel();
        }
        if (step.startsWith("kill ")) {
            nodes.get(Integer.parseInt(step.substring(5))).kill();
            cluster.run(Duration.ofSeconds(30));
            return SUCCESS;
        }
        int number = Integer.parseInt(step.substring(0, 1));
        boolean olderRelease = step.endsWith("old");
        Process previous = nodes.get(number);
        Spec spec = previous == null ? spec(number, olderRelease) : previous.spec;
        if (previous != null && cluster.alive().contains(previous)) {
            previous.stop();
        }
        spec.maxLevel = olderRelease ? FeatureLevel.FIRST : FeatureLevel.SUPPORTED;
        try {
            Process started = cluster.start(spec);
            nodes.put(number, started);
            cluster.run(Duration.ofSeconds(20));
            boolean hasJoined = number > 3 ? started.ring() != null : isServing(started);
            return hasJoined ? SUCCESS : logText();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String raiseLevel() {
        List<PlanResult> results = new ArrayList<>();
        Process node = nodes.get(2);
        node.node.control().execute(() -> node.node.rebalancer().featureLevels().raise(Deadline.NONE, results::add));
        cluster.runUntil("the request completes", () -> !results.isEmpty());
        return results.get(0) instanceof PlanResult.Refused refused ? refused.text() : SUCCESS;
    }

    private String logText() {
        return log.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList()
                .toString();
    }
}
