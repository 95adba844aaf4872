package io.gramme.cli.local;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.DocumentSupport;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.QueryStringBuilder;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.data.GetCommand;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The guided tour, which demonstrates Dynamo's guarantees on real processes. Each step verifies its claim and throws
 * {@link CommandFailure} if the claim does not hold.
 */
public final class Tour {
    private static final int WRITES = 25;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration SETTLE_TIMEOUT = Duration.ofMinutes(1);
    private static final int HTTP_NO_CONTENT = 204;
    private static final int HTTP_MULTIPLE_CHOICES = 300;
    /** A request may fail once before a node failure is detected. One retry is guaranteed to be enough. */
    private static final int MAX_ATTEMPTS = 2;

    private final CliContext cli;
    private final LocalCluster cluster;
    private final NodeHttp http;
    private int stepNumber;

    public Tour(CliContext cli, LocalCluster cluster) {
        this.cli = cli;
        this.cluster = cluster;
        this.http = new NodeHttp(cli.timeoutOr(Duration.ofSeconds(5)));
    }

    public void run() throws IOException {
        formCluster();
        writeAndRead();
        killNode();
        writeWhileNodeIsDown();
        restartNode();
        writeConcurrently();
        raceForStrongKey();
        cli.console().line(cli.console().green("\nEvery step was checked; nothing was lost."));
    }

    private void formCluster() throws IOException {
        beginStep("Three equal nodes form a cluster");
        for (LocalNode node : cluster.nodes()) {
            cluster.start(node);
        }
        cluster.awaitReady(cli.timeoutOr(START_TIMEOUT), Credentials.NONE);
        cluster.enableStrongKeysIfNew(new NodeHttp(cli.timeoutOr(START_TIMEOUT)));
        for (LocalNode node : cluster.nodes()) {
            print(node.name() + "  data " + node.dataUri() + "  admin " + node.adminUri() + "  process "
                    + node.process().map(ProcessHandle::pid).orElse(-1L));
        }
        printSuccess("all three are ready and have discovered each other");
    }

    private void writeAndRead() {
        beginStep("A write at one node, a read at another");
        CliResponse written = put("1", "greeting", "hello", null);
        print("PUT demo/greeting at n1: durable on " + written.header("Gramme-Durable"));
        String value = get("3", "greeting");
        check(value.equals("hello"), "n3 returned '" + value + "' instead of 'hello'");
        printSuccess("GET demo/greeting at n3: " + value);
    }

    private void killNode() throws IOException {
        beginStep("kill -9 of n2 while clients increment a counter");
        String settingsPath = DocumentSupport.settingsPath(TourCounter.KEY.bucket());
        CliResponse created = sendWithRetry("1", CliRequest.json("PUT", settingsPath, "{\"siblings\":\"merge\"}"));
        check(created.isSuccess(), "PUT " + settingsPath + " at n1: " + describeFailure(created));
        print(TourCounter.CLIENTS + " clients each add 1 to " + TourCounter.KEY + " "
                + TourCounter.INCREMENTS_PER_CLIENT + " times at n2, and retry at another node");
        List<URI> nodes = Stream.of("2", "1", "3")
                .map(node -> cluster.node(node).dataUri())
                .toList();
        new TourCounter(nodes, cli.timeoutOr(SETTLE_TIMEOUT)).run(cluster, cluster.node("2"));
        printSuccess("the count at n1 is " + verifyCount("1", 2) + ": no increment was lost, and none counted twice");
    }

    private String verifyCount(String node, int replicas) {
        String count = text(sendWithRetry(node, CliRequest.get(TourCounter.KEY.valuePath() + "?r=" + replicas)));
        check(
                count.equals(Integer.toString(TourCounter.TOTAL)),
                "n" + node + " counted " + count + " instead of " + TourCounter.TOTAL);
        return count;
    }

    private void writeWhileNodeIsDown() {
        beginStep("n2 is down: reads and writes continue");
        String value = get("1", "greeting");
        check(value.equals("hello"), "after the kill, n1 returned '" + value + "' instead of 'hello'");
        for (int i = 0; i < WRITES; i++) {
            put(i % 2 == 0 ? "1" : "3", "while-away-" + i, "value " + i, null);
        }
        for (int i = 0; i < WRITES; i++) {
            check(
                    get(i % 2 == 0 ? "3" : "1", "while-away-" + i).equals("value " + i),
                    "while-away-" + i + " cannot be read back");
        }
        print(WRITES + " writes and " + WRITES + " reads succeeded");
        Await.until(
                "no hints are stored for n2",
                ExitCodes.ERROR,
                SETTLE_TIMEOUT,
                () -> pendingHints() > 0 ? "" : "n1 and n3 report no pending hints");
        printSuccess(pendingHints() + " hints for n2 are pending on n1 and n3");
    }

    private void restartNode() throws IOException {
        beginStep("n2 returns and receives the writes it missed");
        cluster.start(cluster.node("2"));
        cluster.awaitReady(cli.timeoutOr(START_TIMEOUT), Credentials.NONE);
        Await.until(
                "hints are left",
                ExitCodes.ERROR,
                SETTLE_TIMEOUT,
                () -> pendingHints() == 0 ? "" : pendingHints() + " hints are pending");
        print("no hints are left");
        for (int i = 0; i < WRITES; i++) {
            CliResponse response = sendWithRetry(
                    "2", CliRequest.get("/v1/kv/demo/while-away-" + i + new QueryStringBuilder().add("r", 3)));
            check(
                    text(response).equals("value " + i),
                    "while-away-" + i + " with r=3 at n2: " + response.status() + " " + text(response));
        }
        print("with the copy of n2, the count is still " + verifyCount("2", 3));
        printSuccess("all " + WRITES + " missed writes can be read at n2, from all three replicas");
    }

    private void writeConcurrently() {
        beginStep("Two concurrent writes to one key");
        put("1", "cart", "apples", null);
        put("3", "cart", "pears", null);
        CliResponse response = sendWithRetry("2", CliRequest.get("/v1/kv/demo/cart"));
        check(
                response.status() == HTTP_MULTIPLE_CHOICES,
                "the read after two concurrent writes returned " + response.status() + " instead of 300");
        JsonNode siblings = response.json().path("siblings");
        check(siblings.size() == 2, "there are " + siblings.size() + " siblings instead of 2");
        siblings.forEach(
                sibling -> print("sibling " + sibling.path("tag").asText() + ": " + GetCommand.formatValue(sibling)));
        put("1", "cart", "apples and pears", response.header("Gramme-Context"));
        String value = get("3", "cart");
        check(value.equals("apples and pears"), "after resolving, n3 returned '" + value + "'");
        printSuccess("neither was lost; a write with the context of both replaces them: " + value);
    }

    private void raceForStrongKey() {
        beginStep("Two clients create the same strong key: only one succeeds");
        List<Boolean> created =
                Stream.of("1", "3").parallel().map(this::tryCreate).toList();
        boolean firstWon = created.get(0);
        check(firstWon != created.get(1), (firstWon ? "both clients" : "neither client") + " created demo/winner");
        String value = text(sendWithRetry("2", CliRequest.get("/v1/strong/demo/winner")));
        check(
                value.equals(firstWon ? "client of n1" : "client of n3"),
                "n2 returned '" + value + "', which did not win");
        printSuccess("the " + value + " won; the other was refused with 412");
    }

    private boolean tryCreate(String node) {
        Map<String, String> headers = Map.of("If-None-Match", "*", "Idempotency-Key", "winner-" + node);
        byte[] body = ("client of n" + node).getBytes(StandardCharsets.UTF_8);
        CliResponse response = sendWithRetry(node, new CliRequest("PUT", "/v1/strong/demo/winner", headers, body));
        check(
                response.isSuccess() || response.status() == 412,
                "PUT demo/winner at n" + node + ": " + describeFailure(response));
        return response.isSuccess();
    }

    private CliResponse put(String node, String key, String value, @Nullable String context) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", "text/plain");
        headers.put("Idempotency-Key", cluster.directory().getFileName() + "/" + key + "/" + value);
        if (context != null) {
            headers.put("Gramme-Context", context);
        }
        byte[] body = value.getBytes(StandardCharsets.UTF_8);
        CliResponse response = sendWithRetry(node, new CliRequest("PUT", "/v1/kv/demo/" + key, headers, body));
        check(
                response.status() == HTTP_NO_CONTENT,
                "PUT demo/" + key + " at n" + node + ": " + describeFailure(response));
        return response;
    }

    private String get(String node, String key) {
        CliResponse response = sendWithRetry(node, CliRequest.get("/v1/kv/demo/" + key));
        check(response.status() == 200, "GET demo/" + key + " at n" + node + ": " + describeFailure(response));
        return text(response);
    }

    private CliResponse sendWithRetry(String node, CliRequest request) {
        LocalNode target = cluster.node(node);
        CliResponse response = http.send(target.dataUri(), request);
        for (int i = 1; i < MAX_ATTEMPTS && response.status() >= 503; i++) {
            Await.pause();
            response = http.send(target.dataUri(), request);
        }
        return response;
    }

    private long pendingHints() {
        long pending = 0;
        for (LocalNode node : cluster.runningNodes()) {
            pending += Math.max(0, AdminClient.pendingHintsAt(http, node.adminUri()));
        }
        return pending;
    }

    private static String text(CliResponse response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static String describeFailure(CliResponse response) {
        return response.isSuccess()
                ? "status " + response.status()
                : response.failure().getMessage() + "";
    }

    private static void check(boolean condition, String message) {
        if (!condition) {
            throw new CommandFailure(ExitCodes.ERROR, message);
        }
    }

    private void beginStep(String title) {
        stepNumber++;
        cli.console().line((stepNumber == 1 ? "" : "\n") + cli.console().bold(stepNumber + ". " + title));
    }

    private void print(String text) {
        cli.console().line("   " + text);
    }

    private void printSuccess(String text) {
        cli.console().line("   " + cli.console().green("ok") + " " + text);
    }
}
