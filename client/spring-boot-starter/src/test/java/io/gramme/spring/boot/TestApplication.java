package io.gramme.spring.boot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;

/**
 * An application with the starter, on whichever Spring Boot is on the class path. It discovers and orders
 * auto-configurations as a real application does, but for speed only those that interact with the starter. Its endpoint
 * accepts connections and never responds.
 */
@Configuration(proxyBeanMethods = false)
@Import(TestApplication.Selector.class)
class TestApplication {
    static final boolean BOOT_3 = SpringBootVersion.getVersion().startsWith("3.");
    private static final ServerSocket UNRESPONSIVE_SERVER = open();
    static final String ADDRESS = "127.0.0.1:" + UNRESPONSIVE_SERVER.getLocalPort();

    private static ServerSocket open() {
        try {
            return new ServerSocket(0, 1000, InetAddress.getLoopbackAddress());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static WebApplicationContextRunner servlet() {
        return on(new WebApplicationContextRunner());
    }

    static <R extends AbstractApplicationContextRunner<R, ?, ?>> R on(R runner) {
        return runner.withPropertyValues("gramme.endpoints=http://" + ADDRESS)
                .withUserConfiguration(TestApplication.class);
    }

    static final class Selector extends AutoConfigurationImportSelector {
        private static final String INCLUDED = ".*\\.(Gramme\\w*|Cache|CacheMetrics|Session|Metrics|SimpleMetricsExport"
                + "|CompositeMeterRegistry|PropertyPlaceholder)AutoConfiguration";

        @Override
        protected AnnotationAttributes getAttributes(AnnotationMetadata metadata) {
            AnnotationAttributes noExclusions = new AnnotationAttributes();
            noExclusions.put("exclude", new String[0]);
            noExclusions.put("excludeName", new String[0]);
            return noExclusions;
        }

        @Override
        protected List<String> getCandidateConfigurations(
                AnnotationMetadata metadata, AnnotationAttributes attributes) {
            return super.getCandidateConfigurations(metadata, attributes).stream()
                    .filter(name -> name.matches(INCLUDED))
                    .toList();
        }
    }
}
