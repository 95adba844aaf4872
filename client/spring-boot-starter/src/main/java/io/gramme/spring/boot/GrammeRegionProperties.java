package io.gramme.spring.boot;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for a cluster with several regions.
 *
 * @param region Region to which the client sends its requests. Defaults to the region of the endpoints, which must then
 *     all be in one.
 * @param failover Regions to use, in order of preference, while the client's own region has no node or no quorum.
 *     Defaults to none.
 */
@ConfigurationProperties("gramme")
public record GrammeRegionProperties(
        @Nullable String region, @DefaultValue List<String> failover) {}
