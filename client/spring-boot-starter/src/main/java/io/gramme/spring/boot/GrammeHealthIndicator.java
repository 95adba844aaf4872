package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.client.RingView;
import org.springframework.boot.actuate.health.AbstractHealthIndicator;
import org.springframework.boot.actuate.health.Health;

/** Reports UP if any node responds, with the number of ring members and how many that node considers alive. */
public final class GrammeHealthIndicator extends AbstractHealthIndicator {
    private final GrammeClient client;

    /** Creates a health indicator for the given client. */
    public GrammeHealthIndicator(GrammeClient client) {
        super("Gramme health check failed");
        this.client = client;
    }

    @Override
    protected void doHealthCheck(Health.Builder health) {
        RingView ring = client.ring();
        long live = ring.members().stream()
                .filter(member -> member.state().equals("alive"))
                .count();
        health.up().withDetail("nodes", ring.members().size()).withDetail("alive", live);
    }
}
