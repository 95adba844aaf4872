package io.gramme.bench.scale;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The load of a program in another language. Its arguments are the endpoints, the bucket, the number of keys, the size
 * of a value and the rate. At the end of its input, it prints a line {@code ok DUE LATENCY} or {@code failed DUE
 * LATENCY} for each request, and {@code sent TIME} for each HTTP request, in microseconds.
 */
final class ProcessLoad implements TailLoad {
    private final Process process;

    ProcessLoad(List<String> program, String endpoints, Keys keys, int rate) throws IOException {
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of(endpoints, MeasuredCluster.BUCKET));
        List.of(keys.count(), keys.valueBytes(), rate).forEach(number -> command.add(number.toString()));
        this.process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    @Override
    public Latencies stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        Latencies latencies = new Latencies();
        try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
            output.lines().map(line -> line.split(" ", -1)).forEach(words -> {
                if (words[0].equals("sent")) {
                    latencies.onSent(Long.parseLong(words[1]));
                } else {
                    latencies.onRequest(Long.parseLong(words[1]), Long.parseLong(words[2]), !words[0].equals("ok"));
                }
            });
        }
        if (process.waitFor() != 0) {
            throw new IOException("a load program exited with " + process.exitValue());
        }
        return latencies;
    }
}
