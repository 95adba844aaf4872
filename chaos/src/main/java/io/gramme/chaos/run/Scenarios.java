package io.gramme.chaos.run;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.named.NamedScenarios;
import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.swarm.Bias;
import io.gramme.chaos.swarm.RecoveryScenario;
import io.gramme.chaos.swarm.SwarmScenario;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** All scenarios, by their command-line names. */
public final class Scenarios {
    private Scenarios() {}

    public static SortedMap<String, Scenario> all() {
        SortedMap<String, Scenario> scenarios = new TreeMap<>();
        BootstrappedDisks disks = new BootstrappedDisks();
        List<Scenario> all = new ArrayList<>(NamedScenarios.all(disks));
        all.add(NamedScenarios.combined(disks));
        for (Bias bias : Bias.values()) {
            all.add(new SwarmScenario(disks, bias));
        }
        all.add(new RecoveryScenario(disks));
        for (Scenario scenario : all) {
            scenarios.put(scenario.name(), scenario);
        }
        return scenarios;
    }
}
