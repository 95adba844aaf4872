package io.gramme.chaos.system.moves;

import io.gramme.testkit.measure.CommandOptions;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of one pass.
 *
 * @param keys the number of keys in the data set
 * @param valueBytes the size of each value
 * @param requestsPerSecond the request rate
 * @param maxInFlight the requests in flight at which the load slows down, or 0 to keep its rate, as latency figures need
 * @param warmUpSeconds the warm-up under load before the first new node starts
 * @param idleSeconds the time that new nodes run before they join
 * @param baselineSeconds the baseline period measured before each move
 * @param heapMegabytes the heap size of each node
 * @param jvmOptions additional JVM options for each node
 * @param scenarios the scenarios, in execution order
 * @param resultsFile a file that receives one line per move and is then summarized, or {@code null}
 * @param timelineFile a file that receives one line per second, or {@code null}
 */
record MovesOptions(
        int keys,
        int valueBytes,
        int requestsPerSecond,
        int maxInFlight,
        int warmUpSeconds,
        int idleSeconds,
        int baselineSeconds,
        int heapMegabytes,
        List<String> jvmOptions,
        List<Scenario> scenarios,
        @Nullable String resultsFile,
        @Nullable String timelineFile) {
    static final String USAGE = """
            usage: ./chaos/run moves [--keys 20000] [--value 1024] [--rate 1000] [--settle 180] [--idle 60] [--quiet 30] [--heap 384] [--jvm OPTION,OPTION]
                       [--in-flight N] [--scenes grow,shrink,replace,source,target] [--results FILE] [--timeline FILE]
                   ./chaos/run moves --summary FILE
            exit codes: 0 no lost writes, no failed requests, ring balanced; 1 a check failed; 2 usage error""";

    /** A change of the ring under load. */
    enum Scenario {
        GROW("3 -> 5 nodes"),
        SHRINK("5 -> 3 nodes"),
        REPLACE("a dead node is replaced"),
        SOURCE("a node joins, one source is killed in mid-move and comes back"),
        TARGET("a node joins, it is killed in mid-move and comes back");

        final String description;

        Scenario(String description) {
            this.description = description;
        }
    }

    static MovesOptions parse(List<String> arguments) {
        CommandOptions options = new CommandOptions(
                "keys=20000 value=1024 rate=1000 in-flight=0 settle=180 idle=60 quiet=30 heap=384"
                        + " jvm= scenes=grow,shrink,replace,source,target results= timeline=",
                arguments);
        return new MovesOptions(
                options.number("keys"),
                options.number("value"),
                options.number("rate"),
                options.number("in-flight"),
                options.number("settle"),
                options.number("idle"),
                options.number("quiet"),
                options.number("heap"),
                options.list("jvm"),
                Stream.of(options.text("scenes").split(",", -1))
                        .map(name -> Scenario.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList(),
                options.text("results").isEmpty() ? null : options.text("results"),
                options.text("timeline").isEmpty() ? null : options.text("timeline"));
    }
}
