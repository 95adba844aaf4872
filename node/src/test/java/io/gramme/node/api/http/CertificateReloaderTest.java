package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.base.config.GrammeConfig.Tls;
import io.gramme.node.base.config.GrammeConfig.TlsMode;
import io.gramme.node.base.runtime.nio.SystemClock;
import io.gramme.node.base.tls.TestAuthority;
import io.gramme.node.base.tls.TestAuthority.Issued;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.Condition;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Certificate files that change or become invalid while a node is running. */
@Tag("full")
class CertificateReloaderTest {
    private static final long DAY_SECONDS = 86_400;
    private static final TestAuthority CA = new TestAuthority("ca");

    private final Map<String, String> files = new HashMap<>();
    private final ClusterEvents events = new ClusterEvents(new SystemClock());
    private final CertificateReloader reloader = new CertificateReloader(
            new Tls(TlsMode.ON, Optional.of("cert"), Optional.of("key"), Optional.empty()),
            Optional.of("a"),
            new HttpTls(TlsMode.ON),
            new CertificateReloader.Ports(this::read, new SystemClock(), Runnable::run, events, this::onCondition));
    private final Set<Condition> conditions = EnumSet.noneOf(Condition.class);

    private void onCondition(Condition condition, boolean active) {
        if (active) {
            conditions.add(condition);
        } else {
            conditions.remove(condition);
        }
    }

    private String read(String path) throws IOException {
        String text = files.get(path);
        if (text == null) {
            throw new NoSuchFileException(path);
        }
        return text;
    }

    private void write(Issued issued) {
        files.put("cert", issued.chain());
        files.put("key", issued.key());
    }

    private long daysUntilExpiry() {
        return Math.round((double) reloader.secondsUntilExpiry() / DAY_SECONDS);
    }

    private List<String> eventTexts(boolean alarms) {
        return events.eventsAfter(0).stream()
                .filter(event -> event.alarm() == alarms)
                .map(ClusterEvents.Event::text)
                .toList();
    }

    @Test
    void loadsARenewedCertificate() throws Exception {
        write(CA.server(30, "a"));
        reloader.loadInitial();
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(30);
        assertThat(events.eventsAfter(0)).isEmpty();
        write(CA.server(90, "a"));
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(90);
        assertThat(eventTexts(false)).singleElement().asString().startsWith("the certificate was renewed");
        reloader.poll();
        assertThat(events.eventsAfter(0)).hasSize(1);
        assertThat(conditions).isEmpty();
    }

    /** A renewal writes the files one at a time, which must not raise an alarm. */
    @Test
    void raisesNoAlarmWhileFilesAreBeingWritten() throws Exception {
        write(CA.server(30, "a"));
        reloader.loadInitial();
        Issued next = CA.server(90, "a");
        files.put("cert", next.chain().substring(0, 200));
        reloader.poll();
        files.put("cert", next.chain());
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(30);
        files.put("key", next.key());
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(90);
        assertThat(eventTexts(true)).isEmpty();
        assertThat(conditions).isEmpty();
    }

    @Test
    void keepsTheOldCertificateAndAlarmsUntilTheFilesAreFixed() throws Exception {
        Issued first = CA.server(30, "a");
        write(first);
        reloader.loadInitial();
        files.remove("key");
        reloader.poll();
        reloader.poll();
        reloader.poll();
        assertThat(conditions).containsExactly(Condition.CERTIFICATE_FILES);
        assertThat(daysUntilExpiry()).isEqualTo(30);
        assertThat(eventTexts(true))
                .singleElement()
                .asString()
                .contains("tls.key")
                .contains("key does not exist");
        files.put("key", first.key());
        reloader.poll();
        assertThat(conditions).isEmpty();
        assertThat(eventTexts(false)).singleElement().asString().startsWith("resolved: ");
    }

    @Test
    void anExpiredCertificateDoesNotReplaceAValidOne() throws Exception {
        write(CA.server(30, "a"));
        reloader.loadInitial();
        write(CA.server(-2, "a"));
        reloader.poll();
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(30);
        assertThat(eventTexts(true)).singleElement().asString().contains("tls.cert expired at");
    }

    @Test
    void warnsTwoWeeksBeforeExpiry() throws Exception {
        write(CA.server(13, "a"));
        reloader.loadInitial();
        reloader.poll();
        reloader.poll();
        assertThat(conditions).containsExactly(Condition.CERTIFICATE_ENDS);
        assertThat(eventTexts(true)).singleElement().asString().contains("expires at");
        write(CA.server(15, "a"));
        reloader.poll();
        assertThat(conditions).isEmpty();
    }

    @Test
    void failsToStartIfTheKeyDoesNotMatchTheCertificate() {
        write(CA.server(30, "a"));
        files.put("key", CA.server(30, "a").key());
        assertThatThrownBy(reloader::loadInitial)
                .isInstanceOf(IOException.class)
                .hasMessageContaining("does not belong");
    }

    @Test
    void anInvalidChainDoesNotReplaceAValidOne() throws Exception {
        write(CA.server(30, "a"));
        reloader.loadInitial();
        for (TestAuthority issuer : List.of(CA.intermediate("old", -1), CA.notYetValid("early"))) {
            write(issuer.server(90, "a"));
            reloader.poll();
            reloader.poll();
            assertThat(daysUntilExpiry()).isEqualTo(30);
            assertThat(conditions).containsExactly(Condition.CERTIFICATE_FILES);
        }
        assertThat(eventTexts(true)).singleElement().asString().contains("the issuer CN=old in tls.cert expired at");
    }

    @Test
    void theChainExpiresWithItsEarliestCertificate() throws Exception {
        write(CA.intermediate("ending", 2).server(300, "a"));
        reloader.loadInitial();
        reloader.poll();
        assertThat(daysUntilExpiry()).isEqualTo(2);
        assertThat(conditions).containsExactly(Condition.CERTIFICATE_ENDS);
        assertThat(eventTexts(true)).singleElement().asString().contains("CN=ending");
    }

    @Test
    void reportsAChainThatIsNotYetValid() throws Exception {
        write(CA.notYetValid("early").server(300, "a"));
        reloader.loadInitial();
        reloader.poll();
        assertThat(conditions).containsExactly(Condition.CERTIFICATE_ENDS);
        assertThat(eventTexts(true)).singleElement().asString().contains("not valid before");
    }

    @Test
    void reportsTheClientCasWhenTheLastOneExpires() throws Exception {
        CertificateReloader mtlsReloader = new CertificateReloader(
                new Tls(TlsMode.ON, Optional.of("cert"), Optional.of("key"), Optional.of("ca")),
                Optional.of("a"),
                new HttpTls(TlsMode.ON),
                new CertificateReloader.Ports(this::read, new SystemClock(), Runnable::run, events, this::onCondition));
        write(CA.server(30, "a"));
        files.put("ca", CA.intermediate("clients", 2).certificate());
        mtlsReloader.loadInitial();
        mtlsReloader.poll();
        assertThat(mtlsReloader.secondsUntilExpiry()).isBetween(DAY_SECONDS, 2 * DAY_SECONDS);
        assertThat(eventTexts(true)).singleElement().asString().contains("CN=clients in tls.clientCa");
        files.put("ca", files.get("ca") + CA.certificate());
        mtlsReloader.poll();
        assertThat(conditions).isEmpty();
    }

    @Test
    void reportsACertificateForAnotherHostUntilItIsReplaced() throws Exception {
        write(CA.server(30, "former"));
        reloader.loadInitial();
        reloader.poll();
        assertThat(conditions).containsExactly(Condition.CERTIFICATE_HOST);
        write(CA.server(30, "a"));
        reloader.poll();
        assertThat(conditions).isEmpty();
    }
}
