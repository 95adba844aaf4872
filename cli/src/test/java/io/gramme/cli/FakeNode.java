package io.gramme.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fake node that returns scripted responses and records the requests that it receives. */
public final class FakeNode implements AutoCloseable {
    /** @param node the id of the target node of an admin request, or an empty string; not part of the line */
    public record Request(String line, Map<String, String> headers, String body, String node) {}

    /** In place of a status, closes the connection. */
    public static final int NO_RESPONSE = 0;

    private static final Pattern NODE_PARAMETER = Pattern.compile("(?:^|&)node=([^&]*)");

    private record Reply(int status, Map<String, String> headers, String body) {}

    static {
        // The JDK's server writes headers and body separately, so Nagle's algorithm would delay each response by 40 ms.
        System.setProperty("sun.net.httpserver.nodelay", "true");
    }

    private final HttpServer server;
    private volatile boolean withoutForwarding;
    private volatile boolean hung;
    private volatile String unreachableNode = "none";
    private volatile String droppedRequestLine = "";
    private final Map<String, Reply> replies = new TreeMap<>();
    private final Map<String, Deque<Reply>> queuedReplies = new TreeMap<>();
    public final List<Request> requests = new CopyOnWriteArrayList<>();

    public FakeNode() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.start();
    }

    /** From now on, acts as a release without request forwarding: it executes requests for other nodes itself. */
    public FakeNode disableForwarding() {
        withoutForwarding = true;
        return this;
    }

    /** From now on, requests for the node with this id get no response. */
    public void makeUnreachable(String node) {
        unreachableNode = node;
    }

    /** From now on, receives requests and never responds. */
    public void hang() {
        hung = true;
    }

    /** From now on, closes the connection after receiving this request. */
    public void dropConnectionOn(String line) {
        droppedRequestLine = line;
    }

    /** Serves the ring of the cluster "ours", whose three owners are in these states and have failing keys. */
    public void reportFailingKeys(String... states) {
        StringJoiner ring = new StringJoiner(",", "{'cluster':'ours','n':3,'rows':[[0,1,2]],'members':[", "]}");
        for (int i = 0; i < states.length; i++) {
            ring.add("{'index':%1$d,'state':'%2$s','conditions':['failing-keys'],'data':'%3$s','admin':'%3$s'}"
                    .formatted(i, states[i], address()));
        }
        on("GET /v1/ring", 200, Map.of(), ring.toString().replace('\'', '"'));
    }

    public String address() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    public FakeNode on(String line, int status, Map<String, String> headers, String body) {
        synchronized (requests) {
            replies.put(line, new Reply(status, headers, body));
            queuedReplies.remove(line);
        }
        return this;
    }

    /** Responds with 200 to the requests whose query has this parameter, instead of as {@link #on} has set. */
    public FakeNode onQuery(String line, String parameter, String body) {
        return on(line + "?" + parameter, 200, Map.of(), body);
    }

    /** Queues a response for a later request. The last one repeats until {@link #on} replaces it. */
    public FakeNode enqueue(String line, int status, Map<String, String> headers, String body) {
        synchronized (requests) {
            queuedReplies.computeIfAbsent(line, first -> new ArrayDeque<>()).add(new Reply(status, headers, body));
        }
        return this;
    }

    private void respond(HttpExchange exchange) throws IOException {
        String line =
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getRawPath();
        String query = String.valueOf(exchange.getRequestURI().getRawQuery());
        Matcher nodeMatcher = NODE_PARAMETER.matcher(query);
        String targetNode = nodeMatcher.find() ? nodeMatcher.group(1) : "";
        String otherParameters =
                query.equals("null") ? "" : nodeMatcher.replaceFirst("").replaceFirst("^&", "");
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        exchange.getRequestHeaders().forEach((name, values) -> headers.put(name, values.get(0)));
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        Reply reply;
        synchronized (requests) {
            if (!line.endsWith(Frame.PATH)) { // the SDK requests a client stream at arbitrary times
                requests.add(new Request(
                        otherParameters.isEmpty() ? line : line + "?" + otherParameters, headers, body, targetNode));
            }
            reply = replies.getOrDefault(line, new Reply(404, Map.of(), "{\"type\":\"x/no-such-route\"}"));
            for (String parameter : query.split("&", -1)) {
                reply = replies.getOrDefault(line + "?" + parameter, reply);
            }
            if (queuedReplies.containsKey(line) && !queuedReplies.get(line).isEmpty()) {
                replies.put(line, queuedReplies.get(line).remove());
            }
        }
        if (hung || targetNode.equals(unreachableNode)) {
            return;
        }
        if (line.equals(droppedRequestLine) || reply.status == NO_RESPONSE) {
            exchange.close();
            return;
        }
        if (!withoutForwarding) {
            exchange.getResponseHeaders().set("Gramme-Node", "n1");
        }
        reply.headers.forEach((name, value) -> exchange.getResponseHeaders().set(name, value));
        byte[] bytes = line.startsWith("HEAD ") ? new byte[0] : reply.body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(reply.status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
