package io.gramme.chaos.run;

import io.gramme.chaos.sim.Verdict;
import io.gramme.chaos.swarm.PlanFile;
import io.gramme.chaos.swarm.SwarmPlan;
import io.gramme.chaos.swarm.SwarmScenario;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Saves the plans of failed runs, ready to be copied to {@code chaos/corpus}. */
record FailedPlans(Path directory, PrintStream out) {
    private static final int MAX_COMMENT_CHARACTERS = 300;

    /** Only reports a failure to write, because the seed still reproduces the run and the batch should continue. */
    void save(String name, SwarmPlan plan, Verdict verdict) {
        try {
            write(Files.createDirectories(directory).resolve(name + PlanFile.EXTENSION), plan, verdict);
        } catch (IOException e) {
            out.println("cannot save the plan in " + directory + "; choose another directory with --save: " + e);
        }
    }

    private void write(Path file, SwarmPlan plan, Verdict verdict) throws IOException {
        String problem = verdict.problems().get(0);
        PlanFile.write(
                file,
                plan,
                "Failed at commit " + System.getProperty("gramme.commit", "unknown") + ": "
                        + problem.substring(0, Math.min(problem.length(), MAX_COMMENT_CHARACTERS)));
        out.println("saved " + plan.steps().size() + " steps in " + file);
    }

    void shrinkAndSave(String name, SwarmPlan plan, Verdict verdict) {
        save(name + "-shrunk", new SwarmScenario().shrink(plan, verdict.cause()), verdict);
    }
}
