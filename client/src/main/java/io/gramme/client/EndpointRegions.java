package io.gramme.client;

import io.gramme.client.RingView.RingRegion;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;

/**
 * Tracks the region of each configured endpoint, by the region's id, because regions can be renamed. An endpoint's
 * region is known if a ring lists its address, or once it has returned a ring itself, as a DNS alias or a load balancer
 * must. Not thread-safe.
 */
final class EndpointRegions {
    private final List<URI> endpoints;
    private final Map<URI, Integer> regionIds = new HashMap<>();

    EndpointRegions(List<URI> endpoints) {
        this.endpoints = endpoints;
    }

    void onRing(URI source, RingView ring) {
        Set<Integer> existingIds = new HashSet<>();
        for (RingRegion region : ring.regions()) {
            existingIds.add(region.id());
            for (URI endpoint : endpoints) {
                if (region.endpoints().contains(endpoint.getRawAuthority())) {
                    regionIds.put(endpoint, region.id());
                }
            }
        }
        regionIds.values().retainAll(existingIds);
        if (endpoints.contains(source)) {
            regionIds.put(source, ring.localRegion().id());
        }
    }

    /** Returns the endpoints that are known to be in a region of the ring. */
    List<URI> endpointsIn(RingRegion region, RingView ring) {
        if (ring.regions().size() == 1) {
            return endpoints;
        }
        List<URI> matching = new ArrayList<>();
        for (URI endpoint : endpoints) {
            if (regionIds.getOrDefault(endpoint, -1) == region.id()) {
                matching.add(endpoint);
            }
        }
        return matching;
    }

    /** Returns the endpoints whose region is not known. */
    List<URI> unknownEndpoints() {
        List<URI> matching = new ArrayList<>(endpoints);
        matching.removeAll(regionIds.keySet());
        return matching;
    }

    boolean spanSeveralRegions() {
        return new HashSet<>(regionIds.values()).size() > 1;
    }

    /** Whether an endpoint is known to be in another region than the given one. */
    boolean anyOutside(RingRegion region) {
        return regionIds.values().stream().anyMatch(id -> id != region.id());
    }

    /** Returns the message with which a client refuses endpoints in several regions. */
    String describeSeveralRegions(RingView ring) {
        StringJoiner examples = new StringJoiner(", ");
        String firstRegionName = "";
        for (RingRegion region : ring.regions()) {
            List<URI> matching = endpointsIn(region, ring);
            if (!matching.isEmpty()) {
                examples.add(matching.get(0) + " is in " + region.name());
                firstRegionName = firstRegionName.isEmpty() ? region.name() : firstRegionName;
            }
        }
        return "the endpoints are in several regions (" + examples + "); name the application's own region, as in "
                + "region(\"" + firstRegionName + "\"), or list only its nodes";
    }
}
