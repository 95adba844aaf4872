package io.gramme.cli.data;

import io.gramme.cli.api.CliResponse;
import io.gramme.cli.output.Console;
import java.util.ArrayList;
import java.util.List;

/** Displays the {@code Server-Timing} header of a response, which shows where the request spent its time. */
final class ServerTiming {
    /** The request header that enables the breakdown. */
    static final String REQUEST_HEADER = "Gramme-Timing";

    private static final String TRACE_PREFIX = "traceparent;";

    private ServerTiming() {}

    /** Prints one line per phase in verbose mode. */
    static void print(Console console, CliResponse response) {
        String timing = response.header("Server-Timing");
        if (timing != null) {
            lines(timing).forEach(console::detail);
        }
    }

    /** @param timing the value of a {@code Server-Timing} header; for a traced request, it includes the trace id */
    static List<String> lines(String timing) {
        List<String> lines = new ArrayList<>();
        for (String metric : timing.split(", (?=[a-z-]+;)", -1)) {
            lines.add(
                    metric.startsWith(TRACE_PREFIX)
                            ? "trace " + metric.split("-", -1)[1]
                            : "time " + metric.replaceAll(";(desc|dur)=", " ").replace("\"", "") + " ms");
        }
        return lines;
    }
}
