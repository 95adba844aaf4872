package io.gramme.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

/**
 * Configuration properties for a cluster with several zones.
 *
 * @param zone Zone of the application, whose nodes the client prefers. Defaults to none.
 */
@ConfigurationProperties("gramme")
public record GrammeZoneProperties(@Nullable String zone) {}
