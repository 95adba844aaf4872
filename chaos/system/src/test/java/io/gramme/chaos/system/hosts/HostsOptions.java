package io.gramme.chaos.system.hosts;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What {@code ./chaos/run hosts} is told.
 *
 * @param scenes names, empty for all
 * @param seconds of load in each
 */
record HostsOptions(List<String> scenes, int seconds) {
    static final String USAGE =
            "usage: ./chaos/run hosts [--scenes NAME,NAME] [--seconds N]; scenes: " + String.join(", ", Scenes.NAMES);

    static HostsOptions parse(List<String> arguments) {
        Map<String, String> given = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i += 2) {
            if (!List.of("--scenes", "--seconds").contains(arguments.get(i)) || i + 1 == arguments.size()) {
                throw new IllegalArgumentException("'" + arguments.get(i) + "' is no option, or lacks its value");
            }
            given.put(arguments.get(i), arguments.get(i + 1));
        }
        List<String> scenes =
                given.containsKey("--scenes") ? List.of(given.get("--scenes").split(",")) : List.of();
        for (String scene : scenes) {
            if (!Scenes.NAMES.contains(scene)) {
                throw new IllegalArgumentException("there is no scene '" + scene + "'");
            }
        }
        String seconds = given.getOrDefault("--seconds", "25");
        if (!seconds.matches("[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("--seconds takes 1 to 999, not '" + seconds + "'");
        }
        return new HostsOptions(scenes, Integer.parseInt(seconds));
    }

    boolean wants(String scene) {
        return scenes.isEmpty() || scenes.contains(scene);
    }
}
