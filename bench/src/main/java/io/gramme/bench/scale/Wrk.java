package io.gramme.bench.scale;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A load of HTTP requests for random keys at full speed. It comes from wrk, which needs less CPU time than a server. */
record Wrk(String method, int valueBytes, int connections) {
    private static final Pattern RATE = Pattern.compile("Requests/sec: *([0-9.]+)");

    int keys() {
        return valueBytes < 10_000 ? 2_000 : 20;
    }

    Process start(URI server, int seconds) throws IOException {
        String script = String.join(
                "\n",
                "local bytes, requests = {}, {}",
                "for i = 1, " + valueBytes + " do bytes[i] = string.char(math.random(0, 255)) end",
                "local body = " + (method.equals("PUT") ? "table.concat(bytes)" : "nil"),
                "local path = '/v1/kv/" + MeasuredCluster.BUCKET + "/" + valueBytes + "-'",
                "function init() for i = 1, " + keys() + " do",
                "  requests[i] = wrk.format('" + method + "', path .. i, nil, body)",
                "end end",
                "function request() return requests[math.random(#requests)] end");
        Path file = Files.writeString(Files.createTempFile("wrk", ".lua"), script);
        return new ProcessBuilder(
                        "wrk", "-t1", "-c" + connections, "-d" + seconds, "-s", file.toString(), server.toString())
                .redirectErrorStream(true)
                .start();
    }

    /** Returns the requests per second. Throws if a get fails, because a refusal is cheaper than a value. */
    double run(URI server, int seconds) throws IOException {
        String output = new String(start(server, seconds).getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Matcher rate = RATE.matcher(output);
        if (!rate.find() || (method.equals("GET") && output.contains("Non-2xx"))) {
            throw new IOException("the load failed: " + output);
        }
        return Double.parseDouble(rate.group(1));
    }
}
