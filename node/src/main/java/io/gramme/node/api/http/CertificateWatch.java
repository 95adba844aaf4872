package io.gramme.node.api.http;

import io.gramme.common.pem.PemFault;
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
 * valid now, the old certificate stays in use. The alarm is raised only on the second check, because a renewal writes the files one after another.
 *
 * <p>Checks run on one thread at a time; {@link #secondsLeft} is thread-safe.
 */
public final class CertificateWatch {
    /** The interval between checks. */
    public static final long POLL_MILLIS = 5_000;

    private final Tls settings;
    private final HttpTls http;
    private final Ports ports;

    private Map<String, String> seen = Map.of();
    private String lastFault = "";
    private boolean faultReported;
    private List<String> warned = List.of();
    private List<Validity> chain = List.of();
    private List<Validity> monitored = List.of();
    private volatile Instant end = Instant.MAX;

    /**
     * The watcher's dependencies.
     *
     * @param control the control loop, which owns {@code events} and {@code members}
     * @param members notified of the certificate's conditions after every check
     */
    public record Ports(TextFiles files, Clock clock, Executor control, ClusterEvents events, Members members) {}

    /** Publishes this node's conditions to the cluster. */
    public interface Members {
        void onCondition(Condition condition, boolean holds);
    }

    public CertificateWatch(Tls settings, HttpTls http, Ports ports) {
        this.settings = settings;
        this.http = http;
        this.ports = ports;
    }

    /**
     * Loads the initial certificate, before the ports accept connections.
     *
     * @throws IOException if there is no usable certificate; the message is for the operator
     */
    public void begin() throws IOException {
        seen = texts();
        String fault = install();
        if (!fault.isEmpty()) {
            throw new IOException(fault);
        }
    }

    /** Returns the time until the first of the {@link TlsFiles#monitored} certificates expires; may be negative. */
    public long secondsLeft() {
        return Duration.between(now(), end).toSeconds();
    }

    private Instant now() {
        return Instant.ofEpochMilli(ports.clock.wallMillis());
    }

    /** Applies any change to the files since the last check. */
    public void poll() {
        Map<String, String> texts = texts();
        boolean settled = texts.equals(seen);
        seen = texts;
        if (!settled || !lastFault.isEmpty()) {
            reload(settled);
        }
        Instant now = now();
        List<String> warnings =
                monitored.stream().flatMap(each -> each.warning(now).stream()).toList();
        warnings.stream().filter(warning -> !warned.contains(warning)).forEach(this::alarm);
        warned = warnings;
        boolean ending = !warnings.isEmpty();
        boolean unusable = faultReported;
        ports.control.execute(() -> {
            ports.members.onCondition(Condition.CERTIFICATE_FILES, unusable);
            ports.members.onCondition(Condition.CERTIFICATE_ENDS, ending);
        });
    }

    private void alarm(String text) {
        ports.control.execute(() -> ports.events.alarm(text));
    }

    private void publish(String text) {
        ports.control.execute(() -> ports.events.report(text));
    }

    private void reload(boolean settled) {
        lastFault = install();
        if (lastFault.isEmpty()) {
            publish((faultReported
                            ? "resolved: the certificate files are usable again; "
                            : "the certificate was renewed: ")
                    + "new connections use a certificate that expires at " + earliestExpiry(chain));
            faultReported = false;
        } else if (settled && !faultReported) {
            alarm("the certificate files have changed and are unusable, so the old certificate stays in use: "
                    + lastFault);
            faultReported = true;
        }
    }

    /** Installs the certificate from the files. Returns the reason for a failure, or an empty string. */
    private String install() {
        List<String> faults = new ArrayList<>();
        Optional<TlsFiles> read = TlsFiles.read(settings, this::seen, faults);
        if (read.isEmpty()) {
            return String.join("; ", faults);
        }
        Optional<String> invalid = invalid(read.get().chainValidity());
        if (invalid.isPresent() && !chain.isEmpty() && invalid(chain).isEmpty()) {
            return invalid.get();
        }
        try {
            http.install(read.get());
        } catch (PemFault refused) {
            return "tls.cert " + refused.description();
        }
        chain = read.get().chainValidity();
        monitored = read.get().monitored();
        end = earliestExpiry(monitored);
        return "";
    }

    /** The reason why clients reject this chain now, if they do. */
    private Optional<String> invalid(List<Validity> certificates) {
        Instant now = now();
        return certificates.stream()
                .filter(each -> !each.includes(now))
                .findFirst()
                .flatMap(each -> each.warning(now));
    }

    private static Instant earliestExpiry(List<Validity> certificates) {
        return certificates.stream().map(Validity::end).min(Instant::compareTo).orElseThrow();
    }

    /** Returns the content read at the start of this check, so that one check sees consistent files. */
    private String seen(String path) throws IOException {
        String text = seen.get(path);
        return text == null ? ports.files.read(path) : text;
    }

    /** Reads the current files, omitting unreadable ones. */
    private Map<String, String> texts() {
        Map<String, String> texts = new LinkedHashMap<>();
        Stream.of(settings.cert(), settings.key(), settings.clientCa())
                .flatMap(Optional::stream)
                .forEach(path -> {
                    try {
                        texts.put(path, ports.files.read(path));
                    } catch (IOException unreadable) {
                        texts.remove(path);
                    }
                });
        return texts;
    }
}
