package io.gramme.spring.boot;

import io.gramme.client.ClientTracer;
import io.gramme.client.traces.OpenTelemetryTracer;
import io.opentelemetry.api.OpenTelemetry;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/**
 * Traces the client's requests if the application has an {@link OpenTelemetry} bean, whether from Spring Boot, the
 * OpenTelemetry starter or its own configuration.
 */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.opentelemetry.OpenTelemetryAutoConfiguration",
            "org.springframework.boot.opentelemetry.autoconfigure.OpenTelemetrySdkAutoConfiguration",
            "io.opentelemetry.instrumentation.spring.autoconfigure.OpenTelemetryAutoConfiguration"
        },
        before = GrammeAutoConfiguration.class)
@ConditionalOnClass(OpenTelemetry.class)
@ConditionalOnSingleCandidate(OpenTelemetry.class)
public class GrammeTracingAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(ClientTracer.class)
    OpenTelemetryTracer grammeTracer(OpenTelemetry telemetry) {
        return new OpenTelemetryTracer(telemetry);
    }
}
