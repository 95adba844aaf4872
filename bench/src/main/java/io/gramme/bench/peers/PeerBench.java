package io.gramme.bench.peers;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * Measures the cost of encryption between nodes, as requests exchanged per second of CPU time: unencrypted, with the
 * JDK's TLS and with BoringSSL. The variants alternate, each in its own process, and the medians of all rounds are
 * printed.
 *
 * <p>{@code ./bench/run peers [rounds] [megabytes per measurement]}
 */
public final class PeerBench {
    private static final int[] BODIES = {100, 1_000, 60_000};
    private static final long MOST_REQUESTS = 400_000;
    private static final Map<String, List<String>> KINDS = new LinkedHashMap<>();

    static {
        KINDS.put("plain", List.of());
        KINDS.put("JDK", List.of("-Dgramme.tls.provider=jdk"));
        KINDS.put("BoringSSL", List.of("-Dgramme.tls.provider=native"));
    }

    private PeerBench() {}

    public static void main(String[] args) throws Exception {
        int rounds = args.length > 0 ? Integer.parseInt(args[0]) : 5;
        long bytes = 1_000_000L * (args.length > 1 ? Long.parseLong(args[1]) : 1_000);
        System.out.printf("%-10s %8s %16s %14s %8s%n", "TLS", "bytes", "requests/CPU s", "MB/CPU s", "vs plain");
        for (int body : BODIES) {
            Map<String, List<Double>> rates = new LinkedHashMap<>();
            for (int round = 0; round < rounds; round++) {
                for (String kind : KINDS.keySet()) {
                    rates.computeIfAbsent(kind, first -> new ArrayList<>())
                            .add(measure(kind, body, Math.min(MOST_REQUESTS, bytes / body)));
                }
            }
            double plain = median(Objects.requireNonNull(rates.get("plain")));
            rates.forEach((kind, all) -> System.out.printf(
                    Locale.ROOT,
                    "%-10s %8d %16.0f %14.0f %8.2f%n",
                    kind,
                    body,
                    median(all),
                    median(all) * body / 1e6,
                    median(all) / plain));
        }
    }

    private static double measure(String kind, int body, long requests) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of("java", "-Xmx512m", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path")));
        command.addAll(KINDS.get(kind));
        command.addAll(List.of(
                "io.gramme.bench.peers.PeerLoad",
                kind.equals("plain") ? "plain" : "tls",
                String.valueOf(body),
                String.valueOf(requests)));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader out = process.inputReader()) {
            String last = null;
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                last = line;
            }
            process.waitFor();
            if (last == null) {
                throw new IOException(kind + " printed no result");
            }
            return 1e9 / Long.parseLong(last);
        }
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        int middle = sorted.size() / 2;
        return sorted.size() % 2 == 1 ? sorted.get(middle) : (sorted.get(middle - 1) + sorted.get(middle)) / 2;
    }
}
