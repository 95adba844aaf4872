package io.gramme.node.base.traces.zipkin;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;

/** Sends spans to Zipkin or a compatible collector. */
public final class ZipkinSender implements SpanSender {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int OK = 200;
    private static final int REDIRECTED = 300;

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(PATIENCE)
            .build();
    private final URI endpoint;
    private final String service;
    private final String node;

    /**
     * @param service the service name that all nodes share
     * @param node this node's name
     */
    public ZipkinSender(URI endpoint, String service, String node) {
        this.endpoint = endpoint;
        this.service = service;
        this.node = node;
    }

    @Override
    public void send(List<Span> spans) throws IOException {
        HttpRequest request = HttpRequest.newBuilder(endpoint)
                .timeout(PATIENCE)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(ZipkinJson.of(spans, service, node)))
                .build();
        try {
            HttpResponse<InputStream> answer = client.send(request, HttpResponse.BodyHandlers.ofInputStream());
            // The client's timeout covers only the headers, so do not wait for the body.
            answer.body().close();
            if (answer.statusCode() < OK || answer.statusCode() >= REDIRECTED) {
                throw new IOException("it responded with status " + answer.statusCode());
            }
        } catch (ConnectException unreachable) {
            throw new IOException("could not connect", unreachable);
        } catch (InterruptedException stopped) {
            throw new InterruptedIOException("interrupted");
        }
    }
}
