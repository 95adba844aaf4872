package io.gramme.node.http;

import io.gramme.node.config.ConfigSources.TextFiles;
import io.gramme.node.config.GrammeConfig.Tls;
import io.gramme.node.config.TlsFiles;
import io.gramme.node.membership.ClusterEvents;
import io.gramme.node.membership.Condition;
import io.gramme.node.runtime.Clock;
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
 * Keeps the certificate that clients are shown equal to the files it came from. Files that cannot be used, or have ended, leave
 * the old one in force; people are told of them at the second look, for whoever renews a certificate writes one file after
 * the other. Looks are taken on one thread at a time; {@link #secondsLeft} is for any.
 */
public final class CertificateWatch {
    /** Between two looks. */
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
     * What it works with.
     *
     * @param control the loop of events and members
     * @param members told after every look what is wrong now
     */
    public record Ports(TextFiles files, Clock clock, Executor control, ClusterEvents events, Members members) {}

    /** Where the node tells its cluster of its state. */
    public interface Members {
        void onCondition(Condition condition, boolean holds);
    }

    public CertificateWatch(Tls settings, HttpTls http, Ports ports) {
        this.settings = settings;
        this.http = http;
        this.ports = ports;
    }

    /**
     * Takes the first certificate, before anybody connects.
     *
     * @throws IOException when there is none; the message is for the operator
     */
    public void begin() throws IOException {
        seen = texts();
        String fault = show();
        if (!fault.isEmpty()) {
            throw new IOException(fault);
        }
    }

    /** How long the certificate in force is still good, negative when it has ended. */
    public long secondsLeft() {
        return Duration.between(now(), end).toSeconds();
    }

    private Instant now() {
        return Instant.ofEpochMilli(ports.clock.wallMillis());
    }

    /** Takes up what has changed since the last look. */
    public void look() {
        Map<String, String> texts = texts();
        boolean settled = texts.equals(seen);
        seen = texts;
        if (!settled || !trouble.isEmpty()) {
            takeUp(settled);
        }
        boolean ending = endingFrom.isBefore(now());
        if (ending && !endingTold) {
            alarm("the certificate that clients are shown ends at " + end
                    + ": renew the file of tls.cert; it is read again by itself");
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
            tell((told ? "over: the certificate's files can be used again; " : "the certificate was renewed: ")
                    + "clients that connect from now on are shown one that ends at " + end);
            told = false;
        } else if (settled && !told) {
            alarm("the certificate's files have changed and cannot be used, so clients are shown the old one: "
                    + trouble);
            told = true;
        }
    }

    /** Shows clients what the files hold; without success the result says why. */
    private String show() {
        List<String> faults = new ArrayList<>();
        Optional<TlsFiles> read = TlsFiles.read(settings, this::seen, faults);
        if (read.isEmpty()) {
            return String.join("; ", faults);
        }
        Instant its = read.get().credentials().end();
        boolean worse = its.isBefore(now()) && end.isAfter(now()) && !end.equals(Instant.MAX);
        if (worse) {
            return "tls.cert ended at " + its;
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

    /** One text for all readings of a look, so that it is judged as a whole. */
    private String seen(String path) throws IOException {
        String text = seen.get(path);
        return text == null ? ports.files.read(path) : text;
    }

    /** The files as they are; those that cannot be read are not there. */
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
