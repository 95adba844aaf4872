package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.client.RingView;
import java.util.LinkedHashMap;
import java.util.Map;

/** The health check that the indicators for Spring Boot 3 and 4 share. */
final class HealthDetails {
    static final String FAILURE_MESSAGE = "Gramme health check failed";

    private HealthDetails() {}

    /** Returns the number of ring members and of live ones in the client's region. Throws if no node responds. */
    static Map<String, Object> of(GrammeClient client) {
        RingView ring = client.ring();
        long aliveCount = ring.members().stream()
                .filter(member -> member.state().equals("alive"))
                .count();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("nodes", ring.members().size());
        details.put("alive", aliveCount);
        if (ring.regions().size() > 1) {
            details.put("region", ring.region());
        }
        return details;
    }
}
