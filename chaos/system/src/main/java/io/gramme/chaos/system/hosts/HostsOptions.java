package io.gramme.chaos.system.hosts;

import io.gramme.testkit.measure.CommandOptions;
import java.util.List;

/**
 * The options of {@code ./chaos/run hosts}.
 *
 * @param scenarios the scenarios to run, or empty for all
 * @param seconds the duration of the load in each scenario
 */
record HostsOptions(List<String> scenarios, int seconds) {
    static final String USAGE = "usage: ./chaos/run hosts [--scenes NAME,NAME] [--seconds N]; scenes: "
            + String.join(", ", Scenarios.NAMES);

    static HostsOptions parse(List<String> arguments) {
        CommandOptions options = new CommandOptions("scenes= seconds=25", arguments);
        List<String> scenarios = options.list("scenes");
        for (String scenario : scenarios) {
            if (!Scenarios.NAMES.contains(scenario)) {
                throw new IllegalArgumentException("unknown scene '" + scenario + "'");
            }
        }
        String seconds = options.text("seconds");
        if (!seconds.matches("[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("--seconds must be between 1 and 999, not '" + seconds + "'");
        }
        return new HostsOptions(scenarios, Integer.parseInt(seconds));
    }

    boolean includes(String scenario) {
        return scenarios.isEmpty() || scenarios.contains(scenario);
    }
}
