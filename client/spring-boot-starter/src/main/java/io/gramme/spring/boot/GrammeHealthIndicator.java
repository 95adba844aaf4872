package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/**
 * Reports UP if any node responds, with the number of ring members and how many that node considers alive. This class
 * is for Spring Boot 3; on Boot 4, {@link GrammeBoot4HealthAutoConfiguration} adds the same check.
 */
public final class GrammeHealthIndicator extends AbstractHealthIndicator {
    private final GrammeClient client;

    /** Creates a health indicator for the given client. */
    public GrammeHealthIndicator(GrammeClient client) {
        super(HealthDetails.FAILURE_MESSAGE);
        this.client = client;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        health.withDetails(HealthDetails.of(client)).up();
    }
}
