package io.gramme.conformance;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Executes the steps of one case. An {@link AssertionError} means that the client failed the case, and any other
 * exception that the case could not be run. Used by one thread.
 */
final class CaseRun {
    private static final int CLIENT_TIMEOUT_MILLIS = 45_000;
    private static final int PATIENCE_MARGIN_MILLIS = 15_000;
    private static final List<String> RUNNER_FIELDS =
            List.of("call", "start", "as", "expect", "error", "until", "despite");

    private final Case testCase;
    private final Driver driver;
    private final FaultProxy proxy;
    private final Path tokenFile;
    private final Certificates certificates;
    /** The limit of every wait. It exceeds the client's timeout, so that a call that hangs reports its own error. */
    private final Duration patience;

    private final String id = "c" + UUID.randomUUID().toString().substring(24);
    private final Variables variables = new Variables();
    private final Map<String, List<Driver.Call>> startedCalls = new HashMap<>();
    private final Map<String, Fault> namedFaults = new HashMap<>();
    private final Map<String, ObjectNode> feeds = new HashMap<>();
    private long lastFaultNanos;

    private CaseRun(Case testCase, Driver driver, FaultProxy proxy, Path tokenFile, Certificates certificates) {
        this.certificates = certificates;
        this.tokenFile = tokenFile;
        this.testCase = testCase;
        this.driver = driver;
        this.proxy = proxy;
        long timeoutMillis = testCase.definition().at("/client/timeoutMillis").asLong();
        this.patience = Duration.ofMillis(Math.max(timeoutMillis, CLIENT_TIMEOUT_MILLIS) + PATIENCE_MARGIN_MILLIS);
        variables.set("id", TextNode.valueOf(id));
        variables.set("token", TextNode.valueOf(Nodes.TOKEN));
    }

    static void run(Case testCase, Driver driver, Nodes nodes, Certificates certificates)
            throws IOException, InterruptedException {
        JsonNode definition = testCase.definition();
        SSLSocketFactory tls = definition.has("tls")
                ? certificates.sockets(definition.path("tls").asText())
                : null;
        Path tokenFile = Files.writeString(Files.createTempFile("conformance", ".token"), Nodes.TOKEN);
        try (FaultProxy proxy =
                new FaultProxy(nodes, tls, definition.path("refusing").asInt())) {
            CaseRun run = new CaseRun(testCase, driver, proxy, tokenFile, certificates);
            run.open();
            try {
                run.runSteps();
            } finally {
                driver.send("close", Messages.object().put("client", run.id));
            }
        } finally {
            Files.delete(tokenFile);
        }
    }

    private void open() throws InterruptedException {
        ObjectNode settings = Messages.object()
                .put("client", id)
                .put("timeoutMillis", CLIENT_TIMEOUT_MILLIS)
                .put("attemptTimeoutMillis", CLIENT_TIMEOUT_MILLIS);
        if (testCase.definition().has("tokenFile")) {
            settings.put("tokenFile", tokenFile.toString());
        } else {
            settings.put("token", Nodes.TOKEN);
        }
        boolean hasTls = testCase.definition().has("tls");
        if (hasTls) {
            settings.put("ca", certificates.authority().toString());
        }
        List<String> authorities = testCase.isDirect()
                ? proxy.nodes.addresses().stream().map(URI::getAuthority).toList()
                : testCase.definition().has("balancer") ? List.of(proxy.balancer()) : proxy.authorities();
        ArrayNode endpoints = settings.putArray("endpoints");
        authorities
                .subList(0, testCase.definition().path("endpoints").asInt(authorities.size()))
                .forEach(authority -> endpoints.add((hasTls ? "https://" : "http://") + authority));
        if (testCase.definition().get("client") instanceof ObjectNode overrides) {
            settings.setAll(overrides);
        }
        check(Messages.object(), await(driver.send("open", settings)));
    }

    private void runSteps() throws IOException, InterruptedException {
        int number = 0;
        for (JsonNode step : testCase.definition().path("steps")) {
            number++;
            if ((step.has("if") && !driver.has(step.path("if").asText()))
                    || driver.has(step.path("unless").asText())) {
                continue;
            }
            try {
                for (int i = 0; i < step.path("times").asInt(1); i++) {
                    variables.set("i", IntNode.valueOf(i));
                    execute((ObjectNode) variables.expand(step));
                }
            } catch (AssertionError e) {
                throw new AssertionError("step " + number + " " + Messages.abbreviate(step) + ": " + e.getMessage(), e);
            }
        }
        for (Fault fault : proxy.faults) {
            require(fault.firedCount() > 0 || fault.step.has("optional"), "the fault never fired: " + fault.step);
        }
    }

    private void execute(ObjectNode step) throws IOException, InterruptedException {
        step.remove(List.of("if", "unless", "times"));
        String kind = step.fieldNames().next();
        String subject = step.path(kind).asText();
        switch (kind) {
            case "call" -> poll(step, () -> await(send(subject, step)));
            case "http" -> poll(step, () -> http(subject, step));
            case "follow" -> poll(step, () -> nextPage(subject));
            case "start" ->
                startedCalls
                        .computeIfAbsent(step.path("as").asText(), name -> new ArrayList<>())
                        .add(send(subject, step));
            case "await" -> {
                for (Driver.Call call : named(startedCalls, subject)) {
                    check(step, await(call));
                }
            }
            case "cancel" -> {
                long callId = named(startedCalls, subject).get(0).id();
                check(step, await(driver.send("cancel", Messages.object().put("call", callId))));
            }
            case "fault" -> arm(step);
            case "fired" -> {
                Fault fault = named(namedFaults, subject);
                int count = step.path("atLeast").asInt(1);
                Await.until("the fault has not fired", patience, () -> fault.firedCount() >= count ? "" : subject);
            }
            case "release" -> {
                Fault fault = named(namedFaults, subject);
                fault.release();
                Await.until("the node has not responded", patience, () -> fault.isActive() ? subject : "");
            }
            case "requests" -> checkRequests(subject, step);
            case "tokenFile" -> Files.writeString(tokenFile, subject);
            case "certificate" -> proxy.switchBalancer(certificates.sockets(subject));
            case "sleepMillis" -> Thread.sleep(step.path(kind).asLong());
            case "notBeforeMillis" -> {
                long elapsedMillis = (System.nanoTime() - lastFaultNanos) / 1_000_000;
                require(elapsedMillis >= step.path(kind).asLong(), "the client took only " + elapsedMillis + " ms");
            }
            default -> throw new IllegalArgumentException("unknown step " + kind);
        }
    }

    private static <T> T named(Map<String, T> values, String name) {
        return requireNonNull(values.get(name), () -> "no earlier step is named " + name);
    }

    private void arm(ObjectNode step) {
        Fault fault = new Fault(step);
        namedFaults.put(step.path("as").asText(), fault);
        lastFaultNanos = System.nanoTime();
        proxy.faults.add(fault);
    }

    private interface Attempt {
        JsonNode response() throws InterruptedException;
    }

    /** Repeats an attempt as {@code until} and {@code despite} require, and checks the last response. */
    private void poll(JsonNode step, Attempt attempt) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        JsonNode response = attempt.response();
        while (response.has("ok")
                ? step.has("until") && !Expectation.matches(step.path("until"), response.path("ok"))
                : step.has("despite") && step.path("despite").equals(response.at("/error/type"))) {
            require(System.nanoTime() - deadlineNanos < 0, "the last result was " + Messages.abbreviate(response));
            Thread.sleep(20);
            response = attempt.response();
        }
        check(step, response);
    }

    private void check(JsonNode step, JsonNode response) {
        String member = step.has("error") ? "error" : "ok";
        require(response.has(member), "unexpected response " + Messages.abbreviate(response));
        JsonNode pattern = step.path(step.has("error") ? "error" : "expect");
        if (!pattern.isMissingNode()) {
            Expectation.check(pattern, response.path(member));
        }
        variables.set(step.path("as").asText(), response.path(member));
    }

    private Driver.Call send(String op, ObjectNode step) {
        ObjectNode arguments = step.deepCopy().remove(RUNNER_FIELDS).put("client", id);
        arguments.putIfAbsent("bucket", TextNode.valueOf(op.startsWith("doc.") ? Nodes.DOCUMENTS : id));
        if (step.has("handle")) {
            arguments.put("handle", id + "-" + step.path("handle").asText());
        }
        return driver.send(op, arguments);
    }

    private JsonNode await(Driver.Call call) throws InterruptedException {
        try {
            return call.response().get(patience.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("the call did not return within " + patience.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getMessage(), e);
        }
    }

    private JsonNode http(String requestLine, JsonNode step) throws InterruptedException {
        String[] parts = requestLine.split(" ", 2);
        Map<String, String> headers = new HashMap<>();
        step.path("headers")
                .properties()
                .forEach(h -> headers.put(h.getKey(), h.getValue().asText()));
        if (step.has("json")) {
            headers.putIfAbsent("content-type", "application/json");
        }
        String body = step.has("json")
                ? Messages.asciiJson(step.path("json"))
                : step.path("body").asText();
        JsonNode result = proxy.nodes.exchange(parts[0], parts[1], headers, body);
        if (!step.has("expect") && !step.has("until") && result.path("status").asInt() > 300) {
            throw new IllegalStateException(requestLine + " failed: " + result.path("body"));
        }
        return Messages.object().set("ok", result);
    }

    /** Applies the feed's next page to the state that a consumer would have built from its earlier pages. */
    private JsonNode nextPage(String handle) throws InterruptedException {
        JsonNode response = await(send("next", Messages.object().put("handle", handle)));
        if (response.has("error")) {
            return response;
        }
        JsonNode page = response.path("ok");
        ObjectNode state = feeds.computeIfAbsent(handle, name -> Messages.object());
        for (JsonNode change : page.path("changes")) {
            String sort = change.hasNonNull("sort") ? "/" + change.path("sort").asText() : "";
            state.withObjectProperty("keys").set(change.path("key").asText() + sort, change.path("values"));
        }
        state.put(
                "synced",
                state.path("synced").asBoolean() || page.path("synced").asBoolean());
        state.set("cursor", page.path("cursor"));
        state.put("connections", recorded("^GET /v1/changes", Messages.object()).size());
        return Messages.object().set("ok", state.deepCopy());
    }

    private List<ObjectNode> recorded(String regex, JsonNode step) {
        return proxy.requests.stream()
                .filter(request -> step.path("node").asInt(request.node()) == request.node())
                .filter(request -> request.matches(regex))
                .map(Request::describe)
                .toList();
    }

    private void checkRequests(String regex, JsonNode step) {
        int atLeast = step.path("atLeast").asInt(1);
        Await.until("too few requests", patience, () -> recorded(regex, step).size() >= atLeast ? "" : regex);
        List<ObjectNode> requests = recorded(regex, step);
        require(requests.size() <= step.path("atMost").asInt(Integer.MAX_VALUE), requests.size() + " requests");
        for (JsonNode field : step.path("same")) {
            List<JsonNode> values = distinctValues(requests, field);
            require(values.size() == 1 && values.get(0).isValueNode(), field + " is " + Messages.abbreviate(values));
            require(!values.get(0).isNull(), field + " is missing");
        }
        for (JsonNode field : step.path("varying")) {
            require(distinctValues(requests, field).size() > 1, field + " never changes");
        }
        for (int i = 0; i < requests.size(); i++) {
            for (String position :
                    List.of("each", i == 0 ? "first" : "later", i == requests.size() - 1 ? "last" : "")) {
                if (step.has(position)) {
                    Expectation.check(step.path(position), requests.get(i));
                }
            }
            variables.set(step.path("as").asText(), requests.get(i));
        }
    }

    private static List<JsonNode> distinctValues(List<ObjectNode> requests, JsonNode field) {
        return requests.stream()
                .map(request -> request.path(field.asText()))
                .distinct()
                .toList();
    }

    private static void require(boolean condition, String failure) {
        if (!condition) {
            throw new AssertionError(failure);
        }
    }
}
