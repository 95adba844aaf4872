package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.WriteTracker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** Checks that no key, value or secret is sent in plaintext, from bootstrap to the end of the run. */
final class PlaintextCheck {
    /** The discard port, which has no listener. */
    private static final int DISCARD_PORT = 9;

    private final PacketCapture capture;
    private final Cluster cluster;
    private final Map<String, String> descriptions = new TreeMap<>();

    PlaintextCheck(PacketCapture capture, Cluster cluster) {
        this.capture = capture;
        this.cluster = cluster;
    }

    /** Starts the search, after sending each string in plaintext once to verify that the capture detects it. */
    void start(Host probeTarget) {
        Applications.BUCKETS.forEach(bucket -> descriptions.put(bucket, "a bucket"));
        // Every value begins with its key.
        descriptions.put(WriteTracker.keyName(1), "a key or a value");
        descriptions.put(cluster.token(), "the token");
        descriptions.put(cluster.secret(), "the cluster's secret");
        descriptions.put(" HTTP/1.1", "a request");
        try {
            verifyCapture(probeTarget);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException("interrupted", interrupted);
        }
        capture.searchFor(List.copyOf(descriptions.keySet()));
    }

    private void verifyCapture(Host probeTarget) throws IOException, InterruptedException {
        capture.searchFor(List.copyOf(descriptions.keySet()));
        try (DatagramSocket socket = new DatagramSocket()) {
            for (String text : descriptions.keySet()) {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                socket.send(
                        new DatagramPacket(bytes, bytes.length, InetAddress.getByName(probeTarget.name), DISCARD_PORT));
            }
        }
        TimeUnit.SECONDS.sleep(1);
        capture.counts().forEach((text, count) -> {
            if (count == 0) {
                throw new IllegalStateException("the capture missed a plaintext probe for " + descriptions.get(text));
            }
        });
    }

    /** Describes each string that was sent in plaintext. */
    List<String> leaks() {
        return capture.counts().entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(leak -> descriptions.get(leak.getKey()) + " was sent in plaintext " + leak.getValue() + " times")
                .toList();
    }
}
