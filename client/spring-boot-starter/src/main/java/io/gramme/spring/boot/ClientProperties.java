package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Applies the client's properties to its builder. A failure names the property that caused it. */
record ClientProperties(GrammeProperties properties, Settings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(ClientProperties.class);
    /** A timeout without a unit is milliseconds to Spring Boot. Below this, it was certainly meant as seconds. */
    private static final Duration MIN_UNITLESS_TIMEOUT = Duration.ofMillis(100);

    void applyTo(GrammeClient.Builder builder) {
        apply("gramme.token-file", properties.tokenFile(), builder::tokenFile);
        applyToken(builder);
        apply("gramme.ca", properties.ca(), builder::trust);
        applyCertificate(builder);
        properties.endpoints().forEach(endpoint -> apply("gramme.endpoints", endpoint, builder::endpoint));
        applyTimeout("gramme.request-timeout", properties.requestTimeout(), builder::requestTimeout);
        applyTimeout("gramme.attempt-timeout", properties.attemptTimeout(), builder::attemptTimeout);
        apply("gramme.max-attempts", properties.maxAttempts(), builder::maxAttempts);
        apply("gramme.max-in-flight-per-node", properties.maxInFlightPerNode(), builder::maxInFlightPerNode);
        apply("gramme.max-pending", properties.maxPending(), builder::maxPending);
        apply("gramme.hedging", properties.hedging(), builder::hedging);
        applyRegions(builder, settings.regions());
        apply("gramme.cluster-id", settings.cluster().clusterId(), builder::clusterId);
        apply("gramme.zone", settings.cluster().zone(), builder::zone);
    }

    private static void applyRegions(GrammeClient.Builder builder, GrammeRegionProperties regions) {
        String region = regions.region();
        // The property is empty if it refers to an unset variable that has an empty default.
        apply("gramme.region", region == null || region.isBlank() ? null : region, builder::region);
        apply("gramme.failover", regions.failover().toArray(new String[0]), builder::failover);
    }

    private void applyToken(GrammeClient.Builder builder) {
        String token = properties.token();
        // The property is empty if it refers to an unset variable that has an empty default.
        if (token == null || token.isBlank()) {
            return;
        }
        if (token.startsWith("${")) {
            // A cluster without access tokens accepts this text, so it cannot be refused here.
            LOG.warn("gramme.token contains an unresolved placeholder: define the variable that it refers to");
        }
        apply("gramme.token", token, builder::token);
    }

    private void applyCertificate(GrammeClient.Builder builder) {
        Path certificate = properties.cert();
        Path key = properties.key();
        if (certificate == null && key != null) {
            throw new InvalidSettingsException("gramme.key is a key without a certificate: set gramme.cert too");
        }
        apply(
                key == null ? "gramme.cert without gramme.key" : "gramme.cert with gramme.key",
                certificate,
                file -> builder.certificate(file, key == null ? file : key));
    }

    private void applyTimeout(String name, @Nullable Duration timeout, Consumer<Duration> setter) {
        if (timeout == null) {
            return;
        }
        settings.numberWithoutUnit(name).ifPresent(number -> {
            if (timeout.compareTo(MIN_UNITLESS_TIMEOUT) < 0) {
                throw new InvalidSettingsException(Settings.missingUnitMessage(name, number));
            }
            LOG.warn("{}. Using milliseconds.", Settings.missingUnitMessage(name, number));
        });
        setter.accept(timeout);
    }

    private static <T> void apply(String name, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException | UncheckedIOException e) {
            throw new InvalidSettingsException(name + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Checks the endpoints, on the assumption that the properties list all of them. */
    void checkEndpoints() {
        if (properties.endpoints().isEmpty()) {
            throw new InvalidSettingsException(
                    "gramme.endpoints is empty: set it to the data addresses of some nodes, such as http://10.0.0.1:7070");
        }
        checkTlsIsUsed();
    }

    /**
     * Refuses TLS files next to endpoints that all use plain HTTP. It only warns if the two come from different
     * sources, as when a test overrides the endpoints, or from environment variables, which the CLI shares.
     */
    private void checkTlsIsUsed() {
        String name = properties.ca() != null ? "gramme.ca" : "gramme.cert";
        boolean allPlainHttp = properties.endpoints().stream()
                .allMatch(endpoint -> endpoint.toLowerCase(Locale.ROOT).startsWith("http://"));
        if (!allPlainHttp || (properties.ca() == null && properties.cert() == null)) {
            return;
        }
        String problem = name
                + " has no effect, because all gramme.endpoints start with http://: use https:// endpoints, or remove "
                + name;
        Object source = settings.propertySource(name);
        if (Objects.equals(source, settings.propertySource("gramme.endpoints"))
                && !(source instanceof SystemEnvironmentPropertySource)) {
            throw new InvalidSettingsException(problem);
        }
        LOG.warn("{}", problem);
    }
}
