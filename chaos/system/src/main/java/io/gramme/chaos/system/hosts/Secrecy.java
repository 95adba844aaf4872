package io.gramme.chaos.system.hosts;

import io.gramme.chaos.system.workload.KnownWrites;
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
final class Secrecy {
    /** The discard port, which has no listener. */
    private static final int DISCARD = 9;

    private final Capture capture;
    private final Cluster cluster;
    private final Map<String, String> texts = new TreeMap<>();

    Secrecy(Capture capture, Cluster cluster) {
        this.capture = capture;
        this.cluster = cluster;
    }

    /** Starts the search, after sending each string in plaintext once to verify that the capture detects it. */
    void begin(Host to) {
        Applications.BUCKETS.forEach(bucket -> texts.put(bucket, "a bucket"));
        // Every value begins with its key.
        texts.put(KnownWrites.name(1), "a key or a value");
        texts.put(cluster.token(), "the token");
        texts.put(cluster.secret(), "the cluster's secret");
        texts.put(" HTTP/1.1", "a request");
        try {
            check(to);
        } catch (IOException fault) {
            throw new UncheckedIOException(fault);
        } catch (InterruptedException stop) {
            throw new IllegalStateException("interrupted", stop);
        }
        capture.searchFor(List.copyOf(texts.keySet()));
    }

    private void check(Host to) throws IOException, InterruptedException {
        capture.searchFor(List.copyOf(texts.keySet()));
        try (DatagramSocket socket = new DatagramSocket()) {
            for (String text : texts.keySet()) {
                byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
                socket.send(new DatagramPacket(bytes, bytes.length, InetAddress.getByName(to.name), DISCARD));
            }
        }
        TimeUnit.SECONDS.sleep(1);
        capture.seen().forEach((text, times) -> {
            if (times == 0) {
                throw new IllegalStateException("the capture missed a plaintext probe for " + texts.get(text));
            }
        });
    }

    /** Describes each string that was sent in plaintext. */
    List<String> seen() {
        return capture.seen().entrySet().stream()
                .filter(one -> one.getValue() > 0)
                .map(one -> texts.get(one.getKey()) + " was sent in plaintext " + one.getValue() + " times")
                .toList();
    }
}
