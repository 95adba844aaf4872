package io.gramme.chaos.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.reach.CoverageCollector;
import io.gramme.chaos.sim.Trace;
import io.gramme.history.HistoryWriter;
import io.gramme.node.app.NodeMetrics;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class TechniquesSimTest {
    private static final BootstrappedDisks DISKS = new BootstrappedDisks();

    private static RunContext start(SwarmPlan plan, Trace trace) {
        CoverageCollector coverage = new CoverageCollector();
        NodeMetrics metrics = coverage.metrics();
        RunContext run =
                new RunContext(plan, DISKS, new SwarmRun.Outputs(trace, HistoryWriter.discarding(), metrics, coverage));
        new SafetyPhase(run).startCluster();
        return run;
    }

    @Test
    void eachTechniqueIsInAboutHalfOfThePlansAndCanBeRemovedAlone() {
        List<SwarmPlan> plans = LongStream.rangeClosed(1, 200)
                .mapToObj(seed -> SwarmPlan.generate(seed, 100))
                .toList();
        for (Technique technique : Technique.values()) {
            assertThat(plans)
                    .filteredOn(plan -> !plan.without(Set.of(technique)).equals(plan))
                    .hasSizeBetween(70, 130)
                    .allMatch(plan -> plan.steps().stream().anyMatch(technique::adds));
        }
    }

    @Test
    void onlyAPlanWithTinySizesLowersThoseOfItsNodes() {
        SwarmPlan tiny = SwarmPlan.generate(3, 20).with(List.of(new Step(0, 0, Action.TINY_SIZES, 0, 7)));

        assertThat(sizes(tiny)).contains(1, 4);
        assertThat(sizes(tiny.without(Set.of(Technique.TINY_SIZES)))).allMatch(size -> size >= 256);
    }

    private static List<Integer> sizes(SwarmPlan plan) {
        var records = Objects.requireNonNull(
                start(plan, Trace.hashOnly()).cluster.node(0).records(0));
        return IntStream.range(256, 300).mapToObj(records.storage()::scaled).toList();
    }

    /** Nothing else would fail if a protocol stopped sending the message that a trap awaits. */
    @Test
    @Tag("slow")
    void everyKindOfTrapSpringsAndInjectsAFault() {
        Set<Action> missing = EnumSet.range(Action.FAULT_AT_SEAL, Action.FAULT_AT_MESSAGE);
        List<String> lines = new ArrayList<>();
        Trace trace = Trace.to(line -> {
            if (line.contains(" trap ") || line.contains(" step ")) {
                lines.add(line);
            }
        });
        for (long seed = 1; seed <= 100 && !missing.isEmpty(); seed++) {
            SwarmPlan plan = SwarmPlan.generate(seed, 200);
            if (missing.stream().anyMatch(plan::has)) {
                lines.clear();
                new SafetyPhase(start(plan, trace)).runSteps();
                missing.removeIf(trap -> hasInjectedFault(trap, lines));
            }
        }

        assertThat(missing).isEmpty();
    }

    private static boolean hasInjectedFault(Action trap, List<String> lines) {
        return lines.stream()
                .filter(line -> line.contains(" trap " + trap + " "))
                .map(line -> ".* step (START|RESUME|HEAL_PARTITIONS)" + line.substring(line.lastIndexOf(' ')))
                .anyMatch(faultEnd -> lines.stream().anyMatch(line -> line.matches(faultEnd)));
    }
}
