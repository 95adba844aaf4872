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
    static final String RING_PATH = "/v1/ring";

    private static final List<String> DATA_PATH_PREFIXES =
            List.of("/v1/kv/", "/v1/items/", "/v1/count/", "/v1/clear/", "/v1/changes/", "/v1/batch");
    private static final String LOCAL_PREFIX = "local=";

    private final Map<String, String> regionByEndpoint = new ConcurrentHashMap<>();
    private volatile @Nullable String pinnedRegion;

    /** Returns the command's region, or {@code null} until a response has shown that there are several. */
    @Nullable
    String pinnedRegion() {
        return pinnedRegion;
    }

    void onServed(CliRequest request, CliResponse response) {
        String region = request.path().equals(RING_PATH) ? regionFromRing(response) : regionFromHeader(response);
        if (region != null) {
            regionByEndpoint.put(NodeHttp.origin(response.baseUri()), region);
            pinnedRegion = pinnedRegion == null ? region : pinnedRegion;
        }
    }

    /**
     * Whether a request may go to an endpoint.
     *
     * @param fetchRing fetches the endpoint's ring if its region is not known; supplies {@code null} if it does not
     *     respond
     */
    boolean allows(URI baseUri, CliRequest request, Supplier<@Nullable CliResponse> fetchRing) {
        String pinned = pinnedRegion;
        if (pinned == null || DATA_PATH_PREFIXES.stream().noneMatch(request.path()::startsWith)) {
            return true;
        }
        String endpoint = NodeHttp.origin(baseUri);
        CliResponse response = regionByEndpoint.containsKey(endpoint) ? null : fetchRing.get();
        if (response != null && response.isSuccess()) {
            regionByEndpoint.put(endpoint, response.json().path("region").asText(pinned));
        }
        return pinned.equals(regionByEndpoint.get(endpoint));
    }

    private static @Nullable String regionFromHeader(CliResponse response) {
        String regions = response.regions();
        int index = regions == null ? -1 : regions.indexOf(LOCAL_PREFIX);
        return regions == null || index < 0
                ? null
                : regions.substring(index + LOCAL_PREFIX.length())
                        .split(";", -1)[0]
                        .strip();
    }

    /** Returns the region of a ring response, if it is one of several and accepts requests. */
    private static @Nullable String regionFromRing(CliResponse response) {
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
