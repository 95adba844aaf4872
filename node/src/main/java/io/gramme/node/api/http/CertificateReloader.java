package io.gramme.node.api.http;

import io.gramme.common.pem.PemException;
import io.gramme.node.base.config.ConfigSources.TextFiles;
import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.tls.Validity;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.Condition;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Reloads the server certificate when its files change. If the new files are unusable, or their chain is not
 * valid now, the old certificate stays in use. The alarm is raised only on the second check, because a renewal writes
 * the files one after another.
 *
 * <p>Checks run on one thread at a time; {@link #secondsUntilExpiry} is thread-safe.
 */
public final class CertificateReloader {
    /** The interval between checks. */
    public static final long POLL_MILLIS = 5_000;

    private final Tls settings;
    private final Optional<String> host;
    private final HttpTls http;
    private final Ports ports;

    private Map<String, String> lastContents = Map.of();
    private String lastError = "";
    private boolean errorReported;
    private boolean isForOtherHost;
    private List<String> reportedWarnings = List.of();
    private List<Validity> chain = List.of();
    private List<Validity> monitored = List.of();
    private volatile Instant expiresAt = Instant.MAX;

    /**
     * The reloader's dependencies.
     *
     * @param control the control loop, which owns {@code events} and {@code conditions}
     * @param conditions notified of the certificate's conditions after every check
     */
    public record Ports(
            TextFiles files, Clock clock, Executor control, ClusterEvents events, ConditionPublisher conditions) {}

    /** Publishes this node's conditions to the cluster. */
    public interface ConditionPublisher {
        void onCondition(Condition condition, boolean active);
    }

    /** @param host the host that is advertised to clients; empty if it is unknown */
    public CertificateReloader(Tls settings, Optional<String> host, HttpTls http, Ports ports) {
        this.settings = settings;
        this.host = host;
        this.http = http;
        this.ports = ports;
    }

    /**
     * Loads the initial certificate, before the ports accept connections.
     *
     * @throws IOException if there is no usable certificate; the message is for the operator
     */
    public void loadInitial() throws IOException {
        lastContents = readFiles();
        String error = install();
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
    }

    /**
     * Returns the time until the first of the {@link TlsFiles#monitoredValidity} certificates expires; may be negative.
     */
    public long secondsUntilExpiry() {
        return Duration.between(now(), expiresAt).toSeconds();
    }

    private Instant now() {
        return Instant.ofEpochMilli(ports.clock.wallMillis());
    }

    /** Applies any change to the files since the last check. */
    public void poll() {
        Map<String, String> contents = readFiles();
        boolean unchanged = contents.equals(lastContents);
        lastContents = contents;
        if (!unchanged || !lastError.isEmpty()) {
            reload(unchanged);
        }
        Instant now = now();
        List<String> warnings = monitored.stream()
                .flatMap(validity -> validity.warning(now).stream())
                .toList();
        warnings.stream().filter(warning -> !reportedWarnings.contains(warning)).forEach(this::raiseAlarm);
        reportedWarnings = warnings;
        boolean expiring = !warnings.isEmpty();
        boolean unusable = errorReported;
        boolean wrongHost = isForOtherHost;
        ports.control.execute(() -> {
            ports.conditions.onCondition(Condition.CERTIFICATE_FILES, unusable);
            ports.conditions.onCondition(Condition.CERTIFICATE_ENDS, expiring);
            ports.conditions.onCondition(Condition.CERTIFICATE_HOST, wrongHost);
        });
    }

    private void raiseAlarm(String text) {
        ports.control.execute(() -> ports.events.reportAlarm(text));
    }

    private void reportEvent(String text) {
        ports.control.execute(() -> ports.events.report(text));
    }

    private void reload(boolean unchanged) {
        lastError = install();
        if (lastError.isEmpty()) {
            reportEvent((errorReported
                            ? "resolved: the certificate files are usable again; "
                            : "the certificate was renewed: ")
                    + "new connections use a certificate that expires at " + earliestExpiry(chain));
            errorReported = false;
        } else if (unchanged && !errorReported) {
            raiseAlarm("the certificate files have changed and are unusable, so the old certificate stays in use: "
                    + lastError);
            errorReported = true;
        }
    }

    /** Installs the certificate from the files. Returns the reason for a failure, or an empty string. */
    private String install() {
        List<String> errors = new ArrayList<>();
        Optional<TlsFiles> tlsFiles = TlsFiles.read(settings, this::readCached, errors);
        if (tlsFiles.isEmpty()) {
            return String.join("; ", errors);
        }
        Optional<String> problem = validityProblem(tlsFiles.get().chainValidity());
        if (problem.isPresent() && !chain.isEmpty() && validityProblem(chain).isEmpty()) {
            return problem.get();
        }
        try {
            http.install(tlsFiles.get());
        } catch (PemException e) {
            return "tls.cert " + e.description();
        }
        isForOtherHost = host.isPresent() && !tlsFiles.get().credentials().isValidFor(host.get());
        chain = tlsFiles.get().chainValidity();
        monitored = tlsFiles.get().monitoredValidity();
        expiresAt = earliestExpiry(monitored);
        return "";
    }

    /** The reason why clients reject this chain now, if they do. */
    private Optional<String> validityProblem(List<Validity> certificates) {
        Instant now = now();
        return certificates.stream()
                .filter(validity -> !validity.includes(now))
                .findFirst()
                .flatMap(invalidCertificate -> invalidCertificate.warning(now));
    }

    private static Instant earliestExpiry(List<Validity> certificates) {
        return certificates.stream()
                .map(Validity::notAfter)
                .min(Instant::compareTo)
                .orElseThrow();
    }

    /** Returns the content read at the start of this check, so that one check sees consistent files. */
    private String readCached(String path) throws IOException {
        String text = lastContents.get(path);
        return text == null ? ports.files.read(path) : text;
    }

    /** Reads the current files, omitting unreadable ones. */
    private Map<String, String> readFiles() {
        Map<String, String> contents = new LinkedHashMap<>();
        Stream.of(settings.cert(), settings.key(), settings.clientCa())
                .flatMap(Optional::stream)
                .forEach(path -> {
                    try {
                        contents.put(path, ports.files.read(path));
                    } catch (IOException e) {
                        contents.remove(path);
                    }
                });
        return contents;
    }
}
