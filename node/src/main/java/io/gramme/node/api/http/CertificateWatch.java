package io.gramme.node.api.http;

import io.gramme.node.base.config.ConfigSources.TextFiles;
import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.config.TlsFiles;
import io.gramme.node.base.runtime.Clock;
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
 * Reloads the server certificate when its files change. If the new files are unusable or expired, the old certificate
 * stays in use. The alarm is raised only on the second check, because a renewal writes the files one after another.
 *
 * <p>Checks run on one thread at a time; {@link #secondsLeft} is thread-safe.
 */
public final class CertificateWatch {
    /** The interval between checks. */
    public static final long LOOK_MILLIS = 5_000;

    private final Tls settings;
    private final HttpTls http;
    private final Ports ports;

    private Map<String, String> seen = Map.of();
    private String trouble = "";
    private boolean told;
    private boolean endingTold;
    private Instant endingFrom = Instant.MAX;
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
        String fault = show();
        if (!fault.isEmpty()) {
            throw new IOException(fault);
        }
    }

    /** Returns the remaining validity of the current certificate; negative if it has expired. */
    public long secondsLeft() {
        return Duration.between(now(), end).toSeconds();
    }

    private Instant now() {
        return Instant.ofEpochMilli(ports.clock.wallMillis());
    }

    /** Applies any change to the files since the last check. */
    public void look() {
        Map<String, String> texts = texts();
        boolean settled = texts.equals(seen);
        seen = texts;
        if (!settled || !trouble.isEmpty()) {
            takeUp(settled);
        }
        boolean ending = endingFrom.isBefore(now());
        if (ending && !endingTold) {
            alarm("the server certificate expires at " + end
                    + ": renew the tls.cert file; it is reloaded automatically");
        }
        endingTold = ending;
        boolean unusable = told;
        ports.control.execute(() -> {
            ports.members.onCondition(Condition.CERTIFICATE_FILES, unusable);
            ports.members.onCondition(Condition.CERTIFICATE_ENDS, ending);
        });
    }

    private void alarm(String text) {
        ports.control.execute(() -> ports.events.alarm(text));
    }

    private void tell(String text) {
        ports.control.execute(() -> ports.events.tell(text));
    }

    private void takeUp(boolean settled) {
        trouble = show();
        if (trouble.isEmpty()) {
            tell((told ? "resolved: the certificate files are usable again; " : "the certificate was renewed: ")
                    + "new connections use a certificate that expires at " + end);
            told = false;
        } else if (settled && !told) {
            alarm("the certificate files have changed and are unusable, so the old certificate stays in use: "
                    + trouble);
            told = true;
        }
    }

    /** Installs the certificate from the files. Returns the reason for a failure, or an empty string. */
    private String show() {
        List<String> faults = new ArrayList<>();
        Optional<TlsFiles> read = TlsFiles.read(settings, this::seen, faults);
        if (read.isEmpty()) {
            return String.join("; ", faults);
        }
        Instant its = read.get().credentials().end();
        boolean worse = its.isBefore(now()) && end.isAfter(now()) && !end.equals(Instant.MAX);
        if (worse) {
            return "tls.cert expired at " + its;
        }
        try {
            http.show(read.get());
        } catch (IOException | RuntimeException refused) {
            return "tls.cert cannot be used: " + refused.getMessage();
        }
        end = its;
        endingFrom = read.get().ending();
        return "";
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
