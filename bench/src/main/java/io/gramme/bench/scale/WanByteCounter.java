package io.gramme.bench.scale;

import io.gramme.testkit.measure.NodeUsage;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Counts the TCP payload between regions, in both directions, from the kernel's counters as {@code ss} reports them. It
 * does not rely on the nodes' own metrics. Bytes of a connection that closes between two calls are not counted.
 */
final class WanByteCounter {
    private static final Pattern SOCKET = Pattern.compile(":(\\d+) +\\S+:(\\d+) +users:\\(\\(\"[^\"]*\",pid=(\\d+)");
    private static final Pattern COUNTER = Pattern.compile(" bytes_(?:acked|received):(\\d+)");

    private final Map<Long, String> regionOfProcess = new HashMap<>();
    private final Map<Integer, String> regionOfPort = new HashMap<>();
    private final Map<String, Long> previousBytes = new HashMap<>();
    private long totalBytes;

    void add(long pid, int peerPort, String region) {
        regionOfProcess.put(pid, region);
        regionOfPort.put(peerPort, region);
    }

    /** Returns the bytes so far. Each connection is counted at the node that dialed it. */
    long totalBytes() throws IOException, InterruptedException {
        Map<String, Long> bytesBySocket = new HashMap<>();
        for (String line :
                NodeUsage.run("ss", "-tinpOH", "state", "established").lines().toList()) {
            Matcher socket = SOCKET.matcher(line);
            if (socket.find() && crossesRegions(Long.parseLong(socket.group(3)), Integer.parseInt(socket.group(2)))) {
                long bytes = COUNTER.matcher(line)
                        .results()
                        .mapToLong(counter -> Long.parseLong(counter.group(1)))
                        .sum();
                bytesBySocket.put(socket.group(), bytes);
                totalBytes += bytes - previousBytes.getOrDefault(socket.group(), 0L);
            }
        }
        previousBytes.clear();
        previousBytes.putAll(bytesBySocket);
        return totalBytes;
    }

    private boolean crossesRegions(long pid, int port) {
        return regionOfProcess.containsKey(pid)
                && regionOfPort.containsKey(port)
                && !regionOfProcess.get(pid).equals(regionOfPort.get(port));
    }
}
