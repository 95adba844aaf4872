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
    private static final int NO_CONTENT = 204;
    private static final int MULTIPLE_CHOICES = 300;
    /** A request may fail once before a node failure is detected. One retry is guaranteed to be enough. */
    private static final int MAX_ATTEMPTS = 2;

    private final CliContext tool;
    private final LocalCluster cluster;
    private final NodeHttp http;
    private int step;

    public Tour(CliContext tool, LocalCluster cluster) {
        this.tool = tool;
        this.cluster = cluster;
        this.http = new NodeHttp(tool.timeoutOr(Duration.ofSeconds(5)));
    }

    public void play() throws IOException {
        formCluster();
        firstWrite();
        nodeDies();
        nodeIsDown();
        nodeReturns();
        concurrentWrites();
        contestedName();
        tool.console().line(tool.console().good("\nEvery step was checked; nothing was lost."));
    }

    private void formCluster() throws IOException {
        step("Three equal nodes form a cluster");
        for (LocalNode node : cluster.nodes()) {
            cluster.start(node);
        }
        cluster.awaitReady(tool.timeoutOr(START_TIMEOUT), Credentials.NONE);
        cluster.enableStrongKeysIfNew(new NodeHttp(tool.timeoutOr(START_TIMEOUT)));
        for (LocalNode node : cluster.nodes()) {
            print(node.name() + "  data " + node.data() + "  admin " + node.admin() + "  process "
                    + node.process().map(ProcessHandle::pid).orElse(-1L));
        }
        done("all three are ready and have discovered each other");
    }

    private void firstWrite() {
        step("A write at one node, a read at another");
        CliResponse written = put("1", "greeting", "hello", null);
        print("PUT demo/greeting at n1: durable on " + written.header("Gramme-Durable"));
        String read = get("3", "greeting");
        check(read.equals("hello"), "n3 returned '" + read + "' instead of 'hello'");
        done("GET demo/greeting at n3: " + read);
    }

    private void nodeDies() throws IOException {
        step("kill -9 of n2 while clients increment a counter");
        String settings = DocumentSupport.settingsPath(TourCounter.KEY.bucket());
        CliResponse created = sendWithRetry("1", CliRequest.json("PUT", settings, "{\"siblings\":\"merge\"}"));
        check(created.isSuccess(), "PUT " + settings + " at n1: " + failure(created));
        print(TourCounter.CLIENTS + " clients each add 1 to " + TourCounter.KEY + " " + TourCounter.EACH
                + " times at n2, and retry at another node");
        List<URI> nodes =
                Stream.of("2", "1", "3").map(node -> cluster.node(node).data()).toList();
        new TourCounter(nodes, tool.timeoutOr(SETTLE_TIMEOUT)).run(cluster, cluster.node("2"));
        done("the count at n1 is " + checkedCount("1", 2) + ": no increment was lost, and none counted twice");
    }

    private String checkedCount(String node, int replicas) {
        String count = text(sendWithRetry(node, CliRequest.get(TourCounter.KEY.valuePath() + "?r=" + replicas)));
        check(
                count.equals(Integer.toString(TourCounter.TOTAL)),
                "n" + node + " counted " + count + " instead of " + TourCounter.TOTAL);
        return count;
    }

    private void nodeIsDown() {
        step("n2 is down: reads and writes continue");
        String read = get("1", "greeting");
        check(read.equals("hello"), "after the kill, n1 returned '" + read + "' instead of 'hello'");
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
                () -> hints() > 0 ? "" : "n1 and n3 report no pending hints");
        done(hints() + " hints for n2 are pending on n1 and n3");
    }

    private void nodeReturns() throws IOException {
        step("n2 returns and receives the writes it missed");
        cluster.start(cluster.node("2"));
        cluster.awaitReady(tool.timeoutOr(START_TIMEOUT), Credentials.NONE);
        Await.until(
                "hints are left",
                ExitCodes.ERROR,
                SETTLE_TIMEOUT,
                () -> hints() == 0 ? "" : hints() + " hints are pending");
        print("no hints are left");
        for (int i = 0; i < WRITES; i++) {
            CliResponse response = sendWithRetry(
                    "2", CliRequest.get("/v1/kv/demo/while-away-" + i + new QueryStringBuilder().add("r", 3)));
            check(
                    text(response).equals("value " + i),
                    "while-away-" + i + " with r=3 at n2: " + response.status() + " " + text(response));
        }
        print("with the copy of n2, the count is still " + checkedCount("2", 3));
        done("all " + WRITES + " missed writes can be read at n2, from all three replicas");
    }

    private void concurrentWrites() {
        step("Two concurrent writes to one key");
        put("1", "cart", "apples", null);
        put("3", "cart", "pears", null);
        CliResponse both = sendWithRetry("2", CliRequest.get("/v1/kv/demo/cart"));
        check(
                both.status() == MULTIPLE_CHOICES,
                "the read after two concurrent writes returned " + both.status() + " instead of 300");
        JsonNode siblings = both.json().path("siblings");
        check(siblings.size() == 2, "there are " + siblings.size() + " siblings instead of 2");
        siblings.forEach(
                sibling -> print("sibling " + sibling.path("tag").asText() + ": " + GetCommand.value(sibling)));
        put("1", "cart", "apples and pears", both.header("Gramme-Context"));
        String read = get("3", "cart");
        check(read.equals("apples and pears"), "after resolving, n3 returned '" + read + "'");
        done("neither was lost; a write with the context of both replaces them: " + read);
    }

    private void contestedName() {
        step("Two clients create the same strong key: only one succeeds");
        List<Boolean> created =
                Stream.of("1", "3").parallel().map(this::creates).toList();
        boolean first = created.get(0);
        check(first != created.get(1), (first ? "both clients" : "neither client") + " created demo/winner");
        String read = text(sendWithRetry("2", CliRequest.get("/v1/strong/demo/winner")));
        check(read.equals(first ? "client of n1" : "client of n3"), "n2 returned '" + read + "', which did not win");
        done("the " + read + " won; the other was refused with 412");
    }

    private boolean creates(String node) {
        Map<String, String> headers = Map.of("If-None-Match", "*", "Idempotency-Key", "winner-" + node);
        byte[] body = ("client of n" + node).getBytes(StandardCharsets.UTF_8);
        CliResponse response = sendWithRetry(node, new CliRequest("PUT", "/v1/strong/demo/winner", headers, body));
        check(
                response.isSuccess() || response.status() == 412,
                "PUT demo/winner at n" + node + ": " + failure(response));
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
        check(response.status() == NO_CONTENT, "PUT demo/" + key + " at n" + node + ": " + failure(response));
        return response;
    }

    private String get(String node, String key) {
        CliResponse response = sendWithRetry(node, CliRequest.get("/v1/kv/demo/" + key));
        check(response.status() == 200, "GET demo/" + key + " at n" + node + ": " + failure(response));
        return text(response);
    }

    private CliResponse sendWithRetry(String node, CliRequest request) {
        LocalNode target = cluster.node(node);
        CliResponse response = http.send(target.data(), request);
        for (int i = 1; i < MAX_ATTEMPTS && response.status() >= 503; i++) {
            Await.pause();
            response = http.send(target.data(), request);
        }
        return response;
    }

    private long hints() {
        long pending = 0;
        for (LocalNode node : cluster.running()) {
            pending += Math.max(0, AdminClient.hintsAt(http, node.admin()));
        }
        return pending;
    }

    private static String text(CliResponse response) {
        return new String(response.body(), StandardCharsets.UTF_8);
    }

    private static String failure(CliResponse response) {
        return response.isSuccess()
                ? "status " + response.status()
                : response.failure().getMessage() + "";
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new CommandFailure(ExitCodes.ERROR, otherwise);
        }
    }

    private void step(String title) {
        step++;
        tool.console().line((step == 1 ? "" : "\n") + tool.console().bold(step + ". " + title));
    }

    private void print(String text) {
        tool.console().line("   " + text);
    }

    private void done(String text) {
        tool.console().line("   " + tool.console().good("ok") + " " + text);
    }
}
