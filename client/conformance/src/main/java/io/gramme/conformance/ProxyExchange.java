package io.gramme.conformance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.conformance.Fault.Action;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.http.HttpResponse;
import java.util.Map;
import java.util.TreeMap;

/** Relays one request and its response. A fault closes the client's connection by throwing an {@link IOException}. */
record ProxyExchange(FaultProxy proxy, Request request, OutputStream out) {
    private static final int FRAGMENTED_BYTES = 200;

    /** @param body one character for each byte */
    private record Response(int status, Map<String, String> headers, String body) {}

    void run() throws IOException, InterruptedException {
        if (!request.isForRingOrStream()) {
            proxy.requests.add(request);
        }
        Fault fault = proxy.claim(request, "");
        if (fault == null) {
            relay();
            return;
        }
        try {
            apply(fault);
        } finally {
            fault.onEnded();
        }
    }

    private void apply(Fault fault) throws IOException, InterruptedException {
        boolean forwardsFirst = switch (fault.action) {
            case DROP_REQUEST, HOLD_REQUEST -> false;
            case RESPOND -> fault.step.path("forward").asBoolean();
            default -> true;
        };
        Response response = forwardsFirst ? fetch(editedRequest(fault)) : new Response(0, Map.of(), "");
        if (fault.action == Fault.Action.DROP_RESPONSE
                && (response.status == 408 || response.status == 503 || response.status == 504)) {
            // The case expects that the request took effect, which a busy node's refusal leaves to the next attempt.
            fault.rearm();
            write(response);
            return;
        }
        Request copy = request.toNode((request.node() + 1) % proxy.authorities().size());
        fault.onFired();
        switch (fault.action) {
            case HOLD_REQUEST -> {
                fault.hold();
                relay();
            }
            case HOLD_RESPONSE -> {
                fault.hold();
                write(response);
            }
            case REPLAY -> write(fetch(copy));
            case LATE_COPY -> {
                // The connection cannot serve the client while this thread waits.
                response.headers.put("connection", "close");
                write(response);
                out.close();
                fault.hold();
                fetch(copy);
            }
            case RESPOND -> write(substitute(fault.step));
            case EDIT -> {
                putAll(response.headers, fault.step.path("headers"));
                write(new Response(response.status, response.headers, fault.edit(response.body)));
            }
            case CUT -> {
                writeHead(response.status, response.headers, "content-length: " + response.body.length() + "\r\n");
                send(response.body.substring(0, response.body.length() / 2));
                throw new IOException("cut");
            }
            case DROP_REQUEST, DROP_RESPONSE -> throw new IOException("dropped");
            case STALL, FRAGMENT -> throw new IllegalArgumentException(fault.action + " needs a line");
        }
    }

    private Request editedRequest(Fault fault) {
        Map<String, String> headers = new TreeMap<>(request.headers());
        putAll(headers, fault.step.path("requestHeaders"));
        return new Request(request.node(), request.method(), request.target(), headers, request.body());
    }

    private static void putAll(Map<String, String> headers, JsonNode more) {
        for (Map.Entry<String, JsonNode> header : more.properties()) {
            if (header.getValue().isNull()) {
                headers.remove(header.getKey());
            } else {
                headers.put(header.getKey(), header.getValue().asText());
            }
        }
    }

    /** Builds a response that has the headers of a real node, unless it is to be foreign. */
    private Response substitute(JsonNode step) throws IOException, InterruptedException {
        Map<String, String> headers = new TreeMap<>();
        if (!step.path("foreign").asBoolean()) {
            headers.putAll(fetch(new Request(request.node(), "GET", "/v1/whoami", authorization(), "")).headers);
        }
        int status = step.path("status").asInt();
        String body = step.path("body").asText();
        if (step.get("problem") instanceof ObjectNode problem) {
            headers.put("content-type", "application/problem+json");
            body = problem.deepCopy()
                    .put(
                            "type",
                            "https://gramme.io/problems/" + problem.path("type").asText())
                    .put("status", status)
                    .put("title", "Injected fault")
                    .put("detail", "the conformance suite injected this failure")
                    .toString();
        }
        putAll(headers, step.path("headers"));
        return new Response(status, headers, body);
    }

    private static Map<String, String> authorization() {
        return Map.of("authorization", "Bearer " + Nodes.TOKEN);
    }

    private Response withProxyAddresses(Response ring) {
        String body = ring.body;
        for (int i = 0; i < proxy.authorities().size(); i++) {
            body = body.replace(
                    proxy.nodes.addresses().get(i).getAuthority() + '"',
                    proxy.authorities().get(i) + '"');
        }
        return new Response(ring.status, ring.headers, body);
    }

    /** Without its Upgrade header, the request for a client stream is refused, so the Java SDK uses HTTP. */
    private Response fetch(Request upstream) throws IOException, InterruptedException {
        return readFully(proxy.nodes.forward(upstream));
    }

    private Response readFully(HttpResponse<InputStream> response) throws IOException {
        try (InputStream body = response.body()) {
            Response read = new Response(
                    response.statusCode(), Nodes.headersOf(response), new String(body.readAllBytes(), ISO_8859_1));
            return request.isForRingOrStream() ? withProxyAddresses(read) : read;
        }
    }

    private void relay() throws IOException, InterruptedException {
        HttpResponse<InputStream> response = proxy.nodes.forward(request);
        if (response.statusCode() != 200 || !request.matches("^GET /v1/changes")) {
            write(readFully(response));
            return;
        }
        try (BufferedReader feed =
                new BufferedReader(new InputStreamReader(proxy.closeLater(response.body()), ISO_8859_1))) {
            writeHead(200, Nodes.headersOf(response), "transfer-encoding: chunked\r\n");
            for (String line = feed.readLine(); line != null; line = feed.readLine()) {
                relayLine(line + "\n");
            }
            send("0\r\n\r\n");
        }
    }

    private void relayLine(String line) throws IOException, InterruptedException {
        Fault fault = proxy.claim(request, line);
        if (fault == null) {
            sendChunk(line);
            return;
        }
        try {
            fault.onFired();
            String text = fault.edit(line);
            int singleBytes = fault.action == Action.FRAGMENT ? Math.min(FRAGMENTED_BYTES, text.length()) : 0;
            for (int i = 0; i < singleBytes; i++) {
                sendChunk(text.substring(i, i + 1));
                Thread.sleep(1);
            }
            sendChunk(text.substring(singleBytes));
            if (fault.action == Action.STALL) {
                fault.hold();
            } else if (fault.action == Action.CUT) {
                throw new IOException("cut");
            }
        } finally {
            fault.onEnded();
        }
    }

    private void write(Response response) throws IOException {
        boolean hasBody = response.status != 204 && response.status != 304 && !request.matches("^HEAD");
        writeHead(
                response.status, response.headers, hasBody ? "content-length: " + response.body.length() + "\r\n" : "");
        send(hasBody ? response.body : "");
    }

    private void writeHead(int status, Map<String, String> headers, String framing) throws IOException {
        StringBuilder head = new StringBuilder("HTTP/1.1 " + status + " Status\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        out.write((head + framing + "\r\n").getBytes(ISO_8859_1));
    }

    private void sendChunk(String text) throws IOException {
        if (!text.isEmpty()) {
            send(Integer.toHexString(text.length()) + "\r\n" + text + "\r\n");
        }
    }

    private void send(String text) throws IOException {
        out.write(text.getBytes(ISO_8859_1));
        out.flush();
    }
}
