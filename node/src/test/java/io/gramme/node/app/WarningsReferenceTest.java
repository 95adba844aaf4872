package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * A warning that needs an operator must not reach only the log. {@code ClusterEvents.raise} puts it into the status,
 * and the marker {@code Logging.SETUP} into {@code gramme doctor}. The table accounts for all other warnings and errors:
 * each line has a class, its number of them, and where an operator finds them or why no action is needed.
 */
class WarningsReferenceTest {
    private static final Pattern WARNING = Pattern.compile(
            "\\.(warn|error)\\((?!\\)|\\s*Logging\\.SETUP)|\\.reportAlarm\\(|::reportAlarm\\b|[aA]larm\\.accept\\(");

    private static final String WARNINGS = """
            AccessControl 1 the client receives the error
            AuditLog 3 `audit-failing`; a file that is not closed or read loses no event
            BackupRegistry 1 `backup-stalled` and `backup-damaged`
            BootstrapService 2 the text of the readiness codes `bootstrap` and `ring`
            CertificateReloader 1 `certificate-files` and GrammeCertificateEnds
            ClockSkewMonitor 2 `clock-ahead`, and doctor's check of the clocks
            ClusterEvents 1 logs the alarms of the other classes, and those of dead members
            ClusterRecovery 1 the response to the operator's command
            Connection 3 `wrong-secret`, `refused` and `unconnected`; doctor finds an old release
            ConnectivityMonitor 2 `no-majority`, and problems such as `lossy`
            DamageReports 1 `untrusted`, and doctor's check of the disks
            DiskMonitor 3 GrammeDiskFull, `untrusted`, and doctor's check of the disks
            FatalStop 1 the node stops, and its peers report it as dead
            ForwardedCall 1 the client receives the error
            GenerationUpdater 1 `restored` and `untrusted`
            HandshakeLog 1 the client receives the error
            HttpCall 1 the client receives the error
            HttpTls 1 the client receives the error
            JoinNotices 1 the readiness code `replacement`
            KnownPeerStore 1 the node rebuilds the list
            LogReplay 1 finds stay correct
            Logging 1 only the log is affected
            Membership 1 `shard-stuck`
            MetadataMap 1 the node fetches the map again
            NodeProcess 2 the node is stopping, and its next start recovers
            NodeRegions 1 follows the operator's own command
            NodeShard 1 passes on the alarms of ShardGuard and ShardRepair
            NodeThreads 1 only one connection has failed
            Packing 2 the data stays readable, and damage is reported when it is read
            PeerLink 1 `unconnected`
            PeerLog 1 logs for the other classes of the transport; a key that is too large is among `failing-keys`
            PeerTracker 1 the other node reports `restored`
            ReconnectionCheck 1 `unconnected`
            Replacer 1 the status shows the outage, and GrammeCopiesMissing fires
            RestoreTermProposer 1 `unknown`
            ShardGuard 2 `failing-keys`
            ShardRepair 4 doctor's check of the disks; the node recomputes a wrong tree
            ShardTransport 2 the sender's request fails, and it reports `unconnected` if that lasts
            SpanExporter 2 doctor's check of the traces
            SpanQueue 3 doctor's check of the traces
            Stalls 1 `work-stalled`
            StreamCall 1 the client receives the error
            UnjoinedDataDetector 1 `seatless-data`
            """;

    @Test
    void everyWarningIsAccountedFor() throws IOException {
        Map<String, Long> listed = new TreeMap<>();
        WARNINGS.lines().map(line -> line.split(" ", 3)).forEach(words -> listed.put(words[0], Long.valueOf(words[1])));
        Map<String, Long> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = file.getFileName().toString().replace(".java", "");
                WARNING.matcher(Files.readString(file)).results().forEach(match -> found.merge(name, 1L, Long::sum));
            }
        }
        assertThat(found.entrySet())
                .as(
                        "if a new warning needs an operator, raise a NodeWarning or report a health reason; otherwise list it")
                .containsExactlyInAnyOrderElementsOf(listed.entrySet());
    }

    @Test
    void everyListedCodeIsDocumented() throws IOException {
        String manual = Files.readString(Path.of("../docs/how-to/runbook.md"))
                + Files.readString(Path.of("../docs/how-to/monitor.md"))
                + Files.readString(Path.of("../docs/reference/readiness.md"));
        assertThat(Pattern.compile("`[a-z-]+`|Gramme[A-Z]\\w+")
                        .matcher(WARNINGS)
                        .results())
                .allSatisfy(code -> assertThat(manual).contains(code.group()));
    }
}
