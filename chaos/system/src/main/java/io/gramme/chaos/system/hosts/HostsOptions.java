package io.gramme.chaos.system.hosts;

import io.gramme.testkit.measure.CommandOptions;
import java.util.List;

/**
 * The options of {@code ./chaos/run hosts}.
 *
 * @param scenes the scenes to run, or empty for all
 * @param seconds the duration of the load in each scene
 */
record HostsOptions(List<String> scenes, int seconds) {
    static final String USAGE =
            "usage: ./chaos/run hosts [--scenes NAME,NAME] [--seconds N]; scenes: " + String.join(", ", Scenes.NAMES);

    static HostsOptions parse(List<String> arguments) {
        CommandOptions options = new CommandOptions("scenes= seconds=25", arguments);
        List<String> scenes = options.list("scenes");
        for (String scene : scenes) {
            if (!Scenes.NAMES.contains(scene)) {
                throw new IllegalArgumentException("unknown scene '" + scene + "'");
            }
        }
        String seconds = options.text("seconds");
        if (!seconds.matches("[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("--seconds must be between 1 and 999, not '" + seconds + "'");
        }
        return new HostsOptions(scenes, Integer.parseInt(seconds));
    }

    boolean includes(String scene) {
        return scenes.isEmpty() || scenes.contains(scene);
    }
}
