package io.gramme.chaos.system.moves;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The options of one pass.
 *
 * @param keys the number of keys in the data set
 * @param valueBytes the size of each value
 * @param perSecond the request rate
 * @param settleSeconds the warm-up under load before the first new node starts
 * @param idleSeconds the time that new nodes run before they join
 * @param quietSeconds the baseline period measured before each move
 * @param heapMegabytes the heap size of each node
 * @param jvm additional JVM options for each node
 * @param scenes the scenes, in execution order
 * @param results a file that receives one line per move and is then summarized, or {@code null}
 * @param timeline a file that receives one line per second, or {@code null}
 */
record MovesOptions(
        int keys,
        int valueBytes,
        int perSecond,
        int settleSeconds,
        int idleSeconds,
        int quietSeconds,
        int heapMegabytes,
        List<String> jvm,
        List<Scene> scenes,
        @Nullable String results,
        @Nullable String timeline) {
    static final String USAGE = """
            usage: ./chaos/run moves [--keys 20000] [--value 1024] [--rate 1000] [--settle 180] [--idle 60] [--quiet 30] [--heap 384] [--jvm OPTION,OPTION]
                       [--scenes grow,shrink,replace,source,target] [--results FILE] [--timeline FILE]
                   ./chaos/run moves --summary FILE
            exit codes: 0 no lost writes, no failed requests, ring balanced; 1 a check failed; 2 usage error""";

    /** A change of the ring under load. */
    enum Scene {
        GROW("3 -> 5 nodes"),
        SHRINK("5 -> 3 nodes"),
        REPLACE("a dead node is replaced"),
        SOURCE("a node joins, one source is killed in mid-move and comes back"),
        TARGET("a node joins, it is killed in mid-move and comes back");

        final String text;

        Scene(String text) {
            this.text = text;
        }
    }

    static MovesOptions parse(List<String> arguments) {
        Map<String, String> values = new TreeMap<>(Map.of(
                "--keys", "20000", "--value", "1024", "--rate", "1000", "--idle", "60", "--quiet", "30", "--heap",
                "384"));
        values.put("--jvm", "");
        values.put("--settle", "180");
        values.put("--scenes", "grow,shrink,replace,source,target");
        List<String> known = List.of(
                "--keys",
                "--value",
                "--rate",
                "--settle",
                "--idle",
                "--quiet",
                "--heap",
                "--jvm",
                "--scenes",
                "--results",
                "--timeline");
        Set<String> seen = new TreeSet<>();
        for (int i = 0; i < arguments.size(); i += 2) {
            if (!known.contains(arguments.get(i)) || i + 1 == arguments.size()) {
                throw new IllegalArgumentException(arguments.get(i) + " is not an option, or its value is missing");
            }
            if (!seen.add(arguments.get(i))) {
                throw new IllegalArgumentException(arguments.get(i) + " is given twice");
            }
            values.put(arguments.get(i), arguments.get(i + 1));
        }
        List<Scene> scenes = new ArrayList<>();
        for (String name : values.getOrDefault("--scenes", "").split(",", -1)) {
            scenes.add(Scene.valueOf(name.toUpperCase(java.util.Locale.ROOT)));
        }
        return new MovesOptions(
                number(values, "--keys"),
                number(values, "--value"),
                number(values, "--rate"),
                number(values, "--settle"),
                number(values, "--idle"),
                number(values, "--quiet"),
                number(values, "--heap"),
                values.getOrDefault("--jvm", "").isEmpty()
                        ? List.of()
                        : List.of(values.getOrDefault("--jvm", "").split(",", -1)),
                scenes,
                values.get("--results"),
                values.get("--timeline"));
    }

    private static int number(Map<String, String> values, String name) {
        return Integer.parseInt(values.getOrDefault(name, ""));
    }
}
