package io.gramme.cli.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.NodeHttp.CliRequest;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the data requests of one command in the region of the first endpoint that served it, so that the command reads
 * its own writes although its endpoints are in several regions. Sends nothing in a cluster of one region. Thread-safe.
 */
final class CommandRegion {
    static final String RING = "/v1/ring";

    private static final List<String> DATA =
            List.of("/v1/kv/", "/v1/items/", "/v1/count/", "/v1/clear/", "/v1/changes/", "/v1/batch");
    private static final String LOCAL = "local=";

    private final Map<String, String> byEndpoint = new ConcurrentHashMap<>();
    private volatile @Nullable String chosen;

    /** Returns the command's region, or {@code null} until a response has shown that there are several. */
    @Nullable
    String chosen() {
        return chosen;
    }

    void onServed(CliRequest request, CliResponse response) {
        String region = request.path().equals(RING) ? ofRing(response) : ofHeader(response);
        if (region != null) {
            byEndpoint.put(NodeHttp.trimmed(response.from()), region);
            chosen = chosen == null ? region : chosen;
        }
    }

    /**
     * Whether a request may go to an endpoint.
     *
     * @param ring fetches the endpoint's ring if its region is not known; supplies {@code null} if it does not respond
     */
    boolean allows(URI base, CliRequest request, Supplier<@Nullable CliResponse> ring) {
        String own = chosen;
        if (own == null || DATA.stream().noneMatch(request.path()::startsWith)) {
            return true;
        }
        String endpoint = NodeHttp.trimmed(base);
        CliResponse response = byEndpoint.containsKey(endpoint) ? null : ring.get();
        if (response != null && response.isSuccess()) {
            byEndpoint.put(endpoint, response.json().path("region").asText(own));
        }
        return own.equals(byEndpoint.get(endpoint));
    }

    private static @Nullable String ofHeader(CliResponse response) {
        String regions = response.regions();
        int at = regions == null ? -1 : regions.indexOf(LOCAL);
        return regions == null || at < 0
                ? null
                : regions.substring(at + LOCAL.length()).split(";", -1)[0].strip();
    }

    /** Returns the region of a ring response, if it is one of several and accepts requests. */
    private static @Nullable String ofRing(CliResponse response) {
        if (!response.isSuccess() || response.body().length == 0) {
            return null;
        }
        JsonNode ring = response.json();
        return ring.path("regions").size() > 1 && isServing(ring)
                ? ring.path("region").asText()
                : null;
    }

    /** Whether the region that returned a ring accepts requests. */
    static boolean isServing(JsonNode ring) {
        return ring.path("regions")
                .valueStream()
                .filter(region -> region.path("name").equals(ring.path("region")))
                .allMatch(region -> region.path("state").asText().equals("serving"));
    }
}
