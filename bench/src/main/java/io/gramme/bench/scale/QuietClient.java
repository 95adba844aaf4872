package io.gramme.bench.scale;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Sends 100 requests a second, each on its own connection and timed from when it was due.
 *
 * @param responseEnd the last bytes of a correct response
 */
record QuietClient(int port, String request, String responseEnd) {
    private static final int CONNECTIONS = 100;
    private static final long SECOND_NANOS = 1_000_000_000;

    /** @param sortedMillis the latencies of all requests */
    record Result(List<Double> sortedMillis, long failures) {
        double percentileMillis(int percent) {
            return sortedMillis.get(sortedMillis.size() * percent / 100);
        }
    }

    private record Response(double millis, boolean isCorrect) {}

    /** Runs for at least one second, and then until the time is over or the condition no longer holds. */
    Result run(int seconds, BooleanSupplier goesOn) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(CONNECTIONS);
        List<Future<List<Response>>> connections = new ArrayList<>();
        List<Response> responses = new ArrayList<>();
        try {
            Cores.withPriority(() -> {
                long startNanos = System.nanoTime() + SECOND_NANOS;
                for (int i = 0; i < CONNECTIONS; i++) {
                    long firstNanos = startNanos + i * SECOND_NANOS / CONNECTIONS;
                    connections.add(threads.submit(() -> sendEverySecond(firstNanos, seconds, goesOn)));
                }
                return connections;
            });
            for (Future<List<Response>> connection : connections) {
                responses.addAll(connection.get());
            }
        } finally {
            threads.shutdownNow();
        }
        return new Result(
                responses.stream().map(Response::millis).sorted().toList(),
                responses.stream().filter(response -> !response.isCorrect).count());
    }

    private List<Response> sendEverySecond(long firstNanos, int seconds, BooleanSupplier goesOn) throws IOException {
        List<Response> responses = new ArrayList<>();
        byte[] buffer = new byte[4_096];
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            do {
                long dueNanos = firstNanos + responses.size() * SECOND_NANOS;
                while (System.nanoTime() - dueNanos < 0) {
                    LockSupport.parkNanos(dueNanos - System.nanoTime());
                }
                socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
                int length = Math.max(0, socket.getInputStream().read(buffer));
                responses.add(new Response(
                        (System.nanoTime() - dueNanos) / 1e6,
                        new String(buffer, 0, length, StandardCharsets.US_ASCII).endsWith(responseEnd)));
            } while (responses.size() < seconds && goesOn.getAsBoolean());
        }
        return responses;
    }
}
