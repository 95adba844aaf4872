package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.node.cluster.transport.BackupMessage.BackupPush;
import io.gramme.node.cluster.transport.BackupMessage.BackupReply;
import io.gramme.ring.FeatureLevel;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state of continuous backups on three nodes, and the alarms that the nodes derive from it. */
@Tag("full")
class BackupRouteTest {
    private static final String BACKUP = "/v1/admin/backup";
    private static final String PROGRESS = BACKUP + "/progress";
    private static final String SOURCE = BACKUP + "/source";
    private static final String VERIFICATION = BACKUP + "/verification";
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimHttpCluster cluster = SimHttpCluster.start(3);

    /** @param json with single quotes */
    private Response send(int node, String method, String path, String json) {
        return cluster.admin(node).send(method, path, json.replace('\'', '"'));
    }

    private JsonNode ok(int node, String method, String path, String json) {
        Response response = send(node, method, path, json);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    private JsonNode status(int node) {
        return ok(node, "GET", BACKUP, "");
    }

    private String state(int node) {
        return status(node).path("state").asText();
    }

    private JsonNode enable(int node, String location) {
        return ok(node, "PUT", BACKUP, "{'location':'" + location + "'}");
    }

    private JsonNode report(int node, String members) {
        return ok(node, "PUT", PROGRESS, "{'location':'/b','release':'99.0.0'," + members + "}");
    }

    private JsonNode reportComplete(int node) {
        return report(node, "'agent':'a','complete':" + now());
    }

    private long now() {
        return cluster.clock(0).wallMillis();
    }

    private List<String> reasons(int node) {
        return ok(node, "GET", "/health/cluster", "").path("troubles").findValuesAsText("reason");
    }

    private List<String> backupEvents(int node) {
        return ok(node, "GET", "/v1/admin/events", "").findValuesAsText("text").stream()
                .filter(text -> text.contains("backup"))
                .toList();
    }

    @Test
    void everyNodeReportsADeadAgentButStaysReadyAndHealthy() {
        reportComplete(0);
        cluster.run(Duration.ofSeconds(290));
        assertThat(reasons(1)).isEmpty();
        cluster.run(Duration.ofSeconds(30));
        for (int node = 0; node < 3; node++) {
            assertThat(reasons(node)).containsExactly("backup-stalled");
            assertThat(status(node).path("stalled").asBoolean()).isTrue();
            assertThat(status(node).path("agentSilentMillis").asLong()).isBetween(320_000L, 325_000L);
            assertThat(ok(node, "GET", "/health/ready", "").path("status").asText())
                    .isEqualTo("ready");
            assertThat(ok(node, "GET", "/v1/admin/cluster", "").path("healthy").asBoolean())
                    .isTrue();
            JsonNode health = ok(node, "GET", "/health/cluster", "");
            assertThat(health.path("status").asText()).isEqualTo("healthy");
            assertThat(health.toString()).as("health is public").doesNotContain("/b");
        }
        cluster.run(MINUTE);
        reportComplete(2);
        assertThat(reasons(0)).isEmpty();
        cluster.run(Duration.ofSeconds(20));
        assertThat(backupEvents(1))
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("the backup has stalled"),
                        text -> assertThat(text).isEqualTo("the problem backup-stalled has ended"));
    }

    @Test
    void anAgentThatReportsWithoutAdvancingIsStalled() {
        long complete = now();
        for (int minute = 0; minute < 6; minute++) {
            report(minute % 3, "'agent':'a','complete':" + complete + ",'copied':0." + minute);
            cluster.run(MINUTE);
        }
        assertThat(reasons(0)).containsExactly("backup-stalled");
    }

    @Test
    void everyNodeEstimatesTheRemainingTimeOfACopy() {
        enable(0, "/b");
        assertThat(report(0, "'copied':0.1").has("remainingSeconds")).isFalse();
        cluster.run(MINUTE);
        report(0, "'copied':0.2");

        assertThat(ok(2, "GET", BACKUP, "").path("remainingSeconds").asInt()).isBetween(480, 490);
        assertThat(report(0, "'copied':0.05").has("remainingSeconds"))
                .as("another copy")
                .isFalse();
    }

    @Test
    void aFirstCopyIsStalledOnlyOnceItStopsAdvancing() {
        enable(0, "/b");
        for (int step = 1; step <= 3; step++) {
            cluster.run(Duration.ofMinutes(2));
            assertThat(reasons(0)).isEmpty();
            report(step % 3, "'copied':0." + step);
        }
        for (int minute = 0; minute < 5; minute++) {
            // An agent that restarts again and again, and a script that repeats the start, hide nothing.
            report(0, "'problem':'the store is full'");
            report(1, "'copied':0.3");
            enable(2, "/b");
            cluster.run(MINUTE);
        }
        assertThat(reasons(0)).containsExactly("backup-stalled");
    }

    @Test
    void anAgentThatNeverCommitsIsStalledUntilBackupsAreStopped() {
        enable(0, "/b");
        cluster.run(Duration.ofMinutes(4));
        report(1, "'problem':'cannot read the backup'");
        cluster.run(MINUTE);
        assertThat(reasons(2)).containsExactly("backup-stalled");
        assertThat(ok(1, "DELETE", BACKUP, "").has("lagMillis")).isFalse();
        assertThat(reasons(2)).isEmpty();
        assertThat(enable(2, "/b").path("stalled").asBoolean()).isFalse();
    }

    @Test
    void theReportsForAnIdleClusterRaiseNoAlarmAndAreNotAudited() {
        enable(0, "/b");
        for (int report = 0; report < 36; report++) {
            assertThat(reportComplete(0).path("stalled").asBoolean()).isFalse();
            cluster.run(Duration.ofSeconds(10));
        }
        ok(0, "DELETE", BACKUP, "");
        assertThat(backupEvents(0)).isEmpty();
        assertThat(ok(0, "GET", "/v1/admin/audit", "").findValuesAsText("what"))
                .containsExactly("backup start /b", "backup stop");
    }

    @Test
    void aReportTurnsBackupsOnButNeverUndoesAStop() {
        assertThat(state(0)).isEqualTo("off");
        assertThat(reportComplete(0).path("state").asText()).isEqualTo("on");
        for (int delayMillis = 0; delayMillis < 20; delayMillis++) {
            SimRequest stop = cluster.admin(1).begin("DELETE", BACKUP, Map.of(), new byte[0]);
            cluster.run(Duration.ofMillis(delayMillis));
            reportComplete(2);
            cluster.runUntil("the stop is confirmed", stop::isDone);
            assertThat(List.of(state(0), state(1), state(2))).containsOnly("stopped");
            enable(0, "/b");
        }
    }

    @Test
    void aReportKeepsWhatItOmitsOnlyForTheSameLocation() {
        report(
                0,
                "'agent':'a','generation':'g','complete':5,'ranges':[{'from':1,'until':7}],'copied':0.5,'problem':'p'");
        JsonNode kept = report(1, "'unknown':true");
        assertThat(kept.toString()).contains("\"generation\":\"g\",\"complete\":5", "[{\"from\":1,\"until\":7}]");
        assertThat(kept.fieldNames()).toIterable().doesNotContain("agent", "copied", "problem");

        ok(0, "PUT", VERIFICATION, "{'damaged':['g/data/1']}");
        for (JsonNode moved : List.of(enable(2, "/other"), ok(1, "PUT", PROGRESS, "{'location':'/other'}"))) {
            assertThat(moved.path("location").asText()).isEqualTo("/other");
            assertThat(moved.fieldNames()).toIterable().doesNotContain("generation", "complete");
            assertThat(moved.path("ranges")).isEmpty();
            assertThat(moved.path("damaged")).isEmpty();
            assertThat(moved.path("stalled").asBoolean()).isFalse();
        }
    }

    @Test
    void ignoresTheReportsOfAnAgentAtAnotherLocationThanTheAdminHasChosen() {
        enable(0, "/b");
        report(0, "'agent':'a','complete':5");

        JsonNode status = ok(1, "PUT", PROGRESS, "{'location':'/old','agent':'b','complete':9}");

        assertThat(status.toString()).contains("\"location\":\"/b\"", "\"agent\":\"a\"", "\"complete\":5");
        assertThat(ok(1, "GET", BACKUP + "/source", "").path("requiredLocation").asText())
                .isEqualTo("/b");
    }

    private void stepAllClocks(Duration step) {
        for (int node = 0; node < 3; node++) {
            cluster.nodes().stepClock(node, step);
        }
        cluster.run(MINUTE);
    }

    @Test
    void entriesFromTheFutureHideNoStallAndBlockNoLaterEdit() {
        stepAllClocks(Duration.ofDays(365));
        enable(0, "/b");
        reportComplete(0);
        stepAllClocks(Duration.ofDays(-365));

        assertThat(reasons(1)).contains("backup-stalled");
        assertThat(status(1).path("agentSilentMillis").asLong())
                .as("a waiting agent takes over")
                .isGreaterThan(60_000);
        reportComplete(1);
        assertThat(status(2).path("stalled").asBoolean()).isFalse();
        ok(2, "DELETE", BACKUP, "");
        assertThat(state(0)).isEqualTo("stopped");
    }

    @Test
    void aStopHoldsEvenIfItsNodeHadMissedAStartFromTheFuture() {
        byte[] empty = {1, 0};
        cluster.nodes()
                .intercept((node, message) -> message instanceof BackupPush
                        ? new BackupPush(empty)
                        : message instanceof BackupReply ? new BackupReply(empty) : message);
        stepAllClocks(Duration.ofDays(1));
        enable(0, "/b");
        stepAllClocks(Duration.ofDays(-1));
        assertThat(state(2)).isEqualTo("off");

        cluster.nodes().intercept((node, message) -> message);
        ok(2, "DELETE", BACKUP, "");
        assertThat(List.of(state(0), state(1), state(2))).containsOnly("stopped");
    }

    /** Each queued report or push causes messages once it is durable, which reveals the length of the queue. */
    @Test
    void aNodeWithAFullDiskQueuesABoundedNumberOfReportsAndStaysInformed() {
        reportComplete(0);
        cluster.nodes().disk(0).setCapacity(64 << 20);
        cluster.nodes().disk(0).setOtherUsageBytes(64 << 20);
        for (int round = 0; round < 150; round++) {
            assertThat(send(0, "PUT", PROGRESS, "{'location':'/b'}").status()).isEqualTo(507);
            cluster.run(Duration.ofMillis(10));
            reportComplete(1);
        }
        assertThat(status(0).path("complete")).isEqualTo(status(1).path("complete"));

        AtomicInteger messages = new AtomicInteger();
        cluster.nodes().intercept((node, message) -> {
            if (node == 0 && (message instanceof BackupPush || message instanceof BackupReply)) {
                messages.incrementAndGet();
            }
            return message;
        });
        cluster.nodes().disk(0).setOtherUsageBytes(0);
        cluster.run(Duration.ofSeconds(10));
        assertThat(messages.get()).isBetween(1, 200);
        assertThat(reportComplete(0).path("pendingNodes")).isEmpty();
    }

    @Test
    void damageIsReportedForADayOrUntilAVerificationPasses() {
        reportComplete(0);
        ok(1, "PUT", VERIFICATION, "{'damaged':['g/data/1'],'detail':'it is truncated'}");
        assertThat(reasons(2)).containsExactly("backup-damaged");
        JsonNode seenByAgent = ok(0, "GET", SOURCE, "").path("backup");
        assertThat(seenByAgent.toString()).contains("\"damaged\":[\"g/data/1\"],\"damage\":\"it is truncated\"");
        ok(2, "PUT", VERIFICATION, "{'damaged':[]}");
        assertThat(reasons(1)).isEmpty();

        ok(1, "PUT", VERIFICATION, "{'damaged':['g/data/1']}");
        stepAllClocks(Duration.ofHours(23));
        assertThat(reasons(0)).contains("backup-damaged");
        stepAllClocks(Duration.ofHours(1));
        assertThat(reasons(0)).doesNotContain("backup-damaged");
    }

    @Test
    void theStateSurvivesRestartsAndReachesANodeThatWasDown() {
        cluster.nodes().kill(2);
        assertThat(enable(0, "/b").path("pendingNodes")).hasSize(1);
        report(1, "'generation':'g','complete':5,'ranges':[{'from':1,'until':7}]");
        cluster.nodes().kill(0);
        cluster.nodes().kill(1);
        cluster.startNodes(0, 1, 2);
        cluster.await("the node has the state", () -> state(2), "on"::equals);
        assertThat(status(2).path("ranges")).hasSize(1);
        assertThat(reasons(2)).contains("backup-stalled");
    }

    @Test
    void aNodeRestoredFromASnapshotDoesNotUndoAStop() throws IOException {
        enable(0, "/b");
        var oldDisk = cluster.nodes().backUp(2);
        ok(0, "DELETE", BACKUP, "");
        cluster.nodes().kill(2);
        cluster.nodes().replaceDisk(2, oldDisk);
        cluster.startNodes(2);
        cluster.await("the node has the state", () -> state(2), "stopped"::equals);
        assertThat(state(0)).isEqualTo("stopped");
    }

    @Test
    void everyNodeServesTheSameSourceUnlessItMayBeOutdated() {
        cluster.data(0).send("PUT", "/v1/buckets/cart", "{\"ttl\":\"1h\",\"siblings\":\"lww\"}");
        cluster.data(1).send("PUT", "/v1/buckets/%FF", "{\"w\":1}");
        JsonNode source = ok(2, "GET", SOURCE, "");
        assertThat(source.path("members").asInt()).isEqualTo(3);
        assertThat(source.path("ring").asLong()).isPositive();
        assertThat(source.path("home").asInt(-1)).isZero();
        assertThat(source.path("buckets").toString().replace('"', '\''))
                .isEqualTo("[{'bucket':'cart','settings':{'siblings':'lww','ttl':'3600000ms'}},"
                        + "{'bucketBase64':'/w==','settings':{'w':1}}]");
        assertThat(ok(0, "GET", SOURCE, "").path("buckets")).isEqualTo(source.path("buckets"));

        cluster.nodes().kill(0);
        cluster.nodes().kill(1);
        cluster.await("the node refuses", () -> send(2, "GET", SOURCE, "").status(), status -> status == 503);
        cluster.nodes().kill(2);
        cluster.startWithoutWaiting(0);
        cluster.run(Duration.ofSeconds(1));
        assertThat(send(0, "GET", SOURCE, "").text()).contains("this node is waiting for");
    }

    @Test
    void aClusterRestoredFromASnapshotReportsThatItsBackupHasStalled() throws IOException {
        reportComplete(0);
        var disks = List.of(
                cluster.nodes().backUp(0),
                cluster.nodes().backUp(1),
                cluster.nodes().backUp(2));
        List.of(0, 1, 2).forEach(cluster.nodes()::kill);
        cluster.run(Duration.ofMinutes(5));
        List.of(0, 1, 2).forEach(node -> cluster.nodes().replaceDisk(node, disks.get(node)));
        cluster.startNodes(0, 1, 2);
        assertThat(reasons(1)).contains("backup-stalled");
        reportComplete(2);
        assertThat(reasons(1)).doesNotContain("backup-stalled");
    }

    @Test
    void refusesInvalidReportsAndShortensMessages() {
        String ranges = String.join(",", Collections.nCopies(21, "{'from':1,'until':2}"));
        Map<String, String> invalid = Map.of(
                "'agent':'" + "a".repeat(201) + "'",
                "agent must be",
                "'generation':'a\\u001bb'",
                "generation must be",
                "'complete':'now'",
                "complete must be",
                "'complete':-1",
                "complete must be",
                "'complete':99999999999999999999",
                "complete must be",
                "'copied':1.5",
                "copied must be",
                "'problem':{}",
                "problem must be",
                "'ranges':[" + ranges + "]",
                "ranges must be",
                "'ranges':[{'from':2,'until':1}]",
                "must not end before");
        invalid.forEach((members, message) -> {
            Response response = send(0, "PUT", PROGRESS, "{'location':'/b'," + members + "}");
            assertThat(response.status()).as(members).isEqualTo(400);
            assertThat(response.text()).contains(message);
        });
        assertThat(send(0, "PUT", BACKUP, "{'location':'" + "x".repeat(1_001) + "'}")
                        .status())
                .isEqualTo(400);
        assertThat(state(0)).isEqualTo("off");

        report(0, "'problem':'a\\u001b" + "\uD83D\uDE00".repeat(20_000) + "'");
        assertThat(status(1).path("problem").asText()).isEqualTo("a " + "\uD83D\uDE00".repeat(998));
    }

    @Test
    void refusesEverythingBelowItsFeatureLevel() {
        SimHttpCluster older = SimHttpCluster.startAt(FeatureLevel.SUPPORTED.atMost(4), 1, Map.of());
        List<String> requests = List.of(
                "GET " + BACKUP,
                "PUT " + BACKUP,
                "DELETE " + BACKUP,
                "GET " + SOURCE,
                "PUT " + PROGRESS,
                "PUT " + VERIFICATION,
                "POST " + BACKUP + "/tokens",
                "POST /v1/admin/tokens");
        for (String request : requests) {
            String[] parts = request.split(" ", 2);
            Response response = older.admin(0).send(parts[0], parts[1], "{\"name\":\"b\",\"allow\":\"admin,backup\"}");
            assertThat(response.problemType()).as(request).isEqualTo("older-members");
            assertThat(response.text()).contains("feature level 5", "gramme cluster upgrade");
        }
    }
}
