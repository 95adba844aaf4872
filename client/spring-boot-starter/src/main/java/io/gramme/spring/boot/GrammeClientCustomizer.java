package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;

/** Customizes the auto-configured client. Beans of this type run after the properties have been applied. */
@FunctionalInterface
public interface GrammeClientCustomizer {
    void customize(GrammeClient.Builder builder);
}
