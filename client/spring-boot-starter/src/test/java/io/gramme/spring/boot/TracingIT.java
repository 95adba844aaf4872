package io.gramme.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.ClientTracer;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.client.traces.OpenTelemetryTracer;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests which tracer creates the client's spans in an application. The endpoint never responds. */
class TracingIT {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(GrammeAutoConfiguration.class, GrammeTracingAutoConfiguration.class))
            .withBean(OpenTelemetry.class, OpenTelemetry::noop);

    @Test
    void usesOpenTelemetryUnlessTheApplicationHasATracer() throws IOException {
        List<String> traced = new ArrayList<>();
        ClientTracer customTracer = (operation, bucket) -> {
            traced.add(operation + " " + bucket);
            throw new IllegalStateException("as the test wants it");
        };
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String endpoint = "gramme.endpoints=http://127.0.0.1:" + unresponsive.getLocalPort();
            application
                    .withPropertyValues(endpoint)
                    .run(context -> assertThat(context).hasSingleBean(OpenTelemetryTracer.class));
            application
                    .withPropertyValues(endpoint)
                    .withBean(ClientTracer.class, () -> customTracer)
                    .run(context -> {
                        GrammeClient client = context.getBean(GrammeClient.class);
                        client.close();
                        client.bucket("cart", Codec.utf8(), Codec.utf8())
                                .async()
                                .get("alice");
                    });
        }
        assertThat(traced).containsExactly("get cart");
    }
}
