package io.gramme.chaos.system.hosts;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i += 2) {
            if (!List.of("--scenes", "--seconds").contains(arguments.get(i)) || i + 1 == arguments.size()) {
                throw new IllegalArgumentException(
                        "'" + arguments.get(i) + "' is not an option, or its value is missing");
            }
            values.put(arguments.get(i), arguments.get(i + 1));
        }
        List<String> scenes =
                values.containsKey("--scenes") ? List.of(values.get("--scenes").split(",")) : List.of();
        for (String scene : scenes) {
            if (!Scenes.NAMES.contains(scene)) {
                throw new IllegalArgumentException("unknown scene '" + scene + "'");
            }
        }
        String seconds = values.getOrDefault("--seconds", "25");
        if (!seconds.matches("[1-9][0-9]{0,2}")) {
            throw new IllegalArgumentException("--seconds must be between 1 and 999, not '" + seconds + "'");
        }
        return new HostsOptions(scenes, Integer.parseInt(seconds));
    }

    boolean includes(String scene) {
        return scenes.isEmpty() || scenes.contains(scene);
    }
}
