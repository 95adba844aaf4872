package io.gramme.chaos.run;

import io.gramme.chaos.sim.Scenario;
import io.gramme.chaos.swarm.PlanFile;
import io.gramme.chaos.swarm.PlannedScenario;
import io.gramme.chaos.swarm.SavedPlanScenario;
import io.gramme.chaos.swarm.SwarmScenario;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;

/** The entry point of {@code ./chaos/run sim}. Exits with 0 if all seeds pass, 1 if one fails, 2 for bad usage. */
public final class SimMain {
    private SimMain() {}

    public static void main(String[] arguments) {
        System.exit(run(List.of(arguments), System.out));
    }

    static int run(List<String> arguments, PrintStream out) {
        if (!arguments.isEmpty() && arguments.get(0).equals("long")) {
            return LongRun.run(arguments.subList(1, arguments.size()), out);
        }

        try {
            SimOptions options = SimOptions.parse(arguments, SwarmScenario.NAME);
            Scenario complete = scenarioOf(options);
            Scenario scenario =
                    complete instanceof PlannedScenario planned ? planned.without(options.without()) : complete;
            return new SimRunner(scenario, options, out).run() == 0 ? 0 : 1;
        } catch (SimOptions.UsageException e) {
            out.println(e.getMessage());
            out.println(SimOptions.USAGE);
            return 2;
        }
    }

    private static Scenario scenarioOf(SimOptions options) throws SimOptions.UsageException {
        String planFile = options.planFile();
        if (planFile != null) {
            Path file = Path.of(planFile);
            try {
                String name = String.valueOf(file.getFileName()).replace(PlanFile.EXTENSION, "");
                return new SavedPlanScenario(name, PlanFile.read(file));
            } catch (IOException e) {
                throw new SimOptions.UsageException("cannot load the plan: " + e);
            }
        }
        SortedMap<String, Scenario> scenarios = Scenarios.all();
        Scenario scenario = scenarios.get(options.scenario());
        if (scenario == null) {
            throw new SimOptions.UsageException(
                    "unknown scenario " + options.scenario() + "; valid names are " + scenarios.keySet());
        }
        return scenario;
    }
}
