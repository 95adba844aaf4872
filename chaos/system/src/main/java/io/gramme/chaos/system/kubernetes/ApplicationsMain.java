package io.gramme.chaos.system.kubernetes;

import io.gramme.chaos.system.workload.Client;
import io.gramme.chaos.system.workload.HttpApplication;
import io.gramme.chaos.system.workload.LostWriteCheck;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.client.GrammeClient;
import io.gramme.client.tls.ClientTls;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.net.ssl.SSLContext;

/**
 * Runs two long-lived applications that know only the address of the Service: one uses the SDK with its default
 * settings, and the other sends plain HTTP requests without retries.
 *
 * <p>The arguments are that address, the CA certificate and a token file. Lines on standard input come in pairs: the
 * first starts the load, and the second stops it. The program then reads all keys written so far, and prints a report
 * that ends with {@code passed} or {@code failed}. Failed requests are logged to standard error. It exits at the end of
 * its input.
 */
public final class ApplicationsMain {
    private static final int KEYS = 500;
    private static final int VALUE_BYTES = 400;
    private static final int SDK_RATE = 20;
    private static final int HTTP_RATE = 10;
    private static final int WARM_UP_REQUESTS = 200;
    private static final int MAX_LISTED = 5;

    private final URI service;
    private final GrammeClient sdk;
    private final Map<String, String> headers;
    private final Client http;
    private final List<WriteTracker> bucketWrites = new ArrayList<>();

    private ApplicationsMain(URI service, Path caCertificate, String token)
            throws IOException, GeneralSecurityException {
        this.service = service;
        this.sdk = GrammeClient.builder()
                .endpoint(service.toString())
                .trust(caCertificate)
                .token(token)
                .build();
        this.headers = Map.of("Authorization", "Bearer " + token);
        SSLContext tls = ClientTls.USUAL.trusting(caCertificate).context();
        this.http = HttpApplication.roundRobin(HttpClient.newBuilder().sslContext(tls), List.of(service), headers);
    }

    public static void main(String[] arguments) throws IOException, GeneralSecurityException {
        String token = Files.readString(Path.of(arguments[2])).strip();
        ApplicationsMain applications = new ApplicationsMain(URI.create(arguments[0]), Path.of(arguments[1]), token);
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        try (applications.sdk) {
            applications.warmUp();
            while (input.readLine() != null) {
                System.out.println(applications.runUntilNextLine(input) ? "passed" : "failed");
            }
        }
    }

    /** Opens the connections and loads the classes, so that the start of this JVM is not measured. */
    private void warmUp() {
        WriteTracker writes = new WriteTracker("warm-up", KEYS, VALUE_BYTES);
        for (Client client : List.of(http, new SdkClient(sdk))) {
            ReadsAndWrites workload = new ReadsAndWrites(client, writes);
            for (int i = 0; i < WARM_UP_REQUESTS; i++) {
                workload.next().exceptionally(ignored -> null).join();
            }
        }
        System.out.println("started");
    }

    private boolean runUntilNextLine(BufferedReader input) throws IOException {
        Load throughSdk = start(new SdkClient(sdk), SDK_RATE);
        Load throughService = start(http, HTTP_RATE);
        try (throughSdk;
                throughService) {
            input.readLine();
        }
        report("SDK", throughSdk.phase());
        report("Service", throughService.phase());
        return checkNoLostWrites()
                && throughSdk.phase().requestCount() > 0
                && throughSdk.phase().failures() == 0
                // A request can meet a connection that is just closing, but there must be no outage.
                && throughService.phase().failures() * 100
                        < throughService.phase().requestCount();
    }

    /** Each load has its own bucket, so that later writes cannot hide the loss of earlier ones. */
    private Load start(Client client, int perSecond) {
        WriteTracker writes = new WriteTracker("load-" + bucketWrites.size(), KEYS, VALUE_BYTES);
        bucketWrites.add(writes);
        ReadsAndWrites workload = new ReadsAndWrites(client, writes);
        return Load.atRate(
                        perSecond,
                        () -> workload.next().whenComplete((result, failure) -> {
                            if (failure != null) {
                                System.err.println(Instant.now() + " " + writes.bucket() + ": " + failure);
                            }
                        }))
                .start();
    }

    private static void report(String application, PhaseStats phase) {
        System.out.printf(
                Locale.ROOT,
                "%s: %d requests, p99 %.0f ms, max %.0f ms, errors: %s%n",
                application,
                phase.requestCount(),
                phase.percentileMillis(99),
                phase.maxMillis(),
                phase.describeErrors());
    }

    private boolean checkNoLostWrites() {
        List<String> lost = new ArrayList<>();
        for (WriteTracker writes : bucketWrites) {
            new LostWriteCheck(sdk, writes, headers)
                    .findAt(service)
                    .forEach(key -> lost.add(writes.bucket() + "/" + key));
        }
        int writtenKeys = bucketWrites.stream()
                .mapToInt(WriteTracker::acknowledgedKeyCount)
                .sum();
        System.out.println(
                writtenKeys + " keys with acknowledged writes so far, " + lost.size() + " lost or unreadable");
        lost.stream().limit(MAX_LISTED).forEach(System.out::println);
        return writtenKeys > 0 && lost.isEmpty();
    }
}
