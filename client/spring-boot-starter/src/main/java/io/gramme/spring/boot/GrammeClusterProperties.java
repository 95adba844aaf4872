package io.gramme.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties that select the cluster and its nodes.
 *
 * @param clusterId Id of the only cluster that may serve requests. Defaults to the first that responds.
 * @param zone Zone of the application, whose nodes the client prefers. Defaults to none.
 */
@ConfigurationProperties("gramme")
public record GrammeClusterProperties(
        @Nullable String clusterId, @Nullable String zone) {}
