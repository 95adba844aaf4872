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
    private final Map<URI, Integer> regions = new HashMap<>();

    EndpointRegions(List<URI> endpoints) {
        this.endpoints = endpoints;
    }

    void onRing(URI from, RingView ring) {
        Set<Integer> existing = new HashSet<>();
        for (RingRegion region : ring.regions()) {
            existing.add(region.id());
            for (URI endpoint : endpoints) {
                if (region.endpoints().contains(endpoint.getRawAuthority())) {
                    regions.put(endpoint, region.id());
                }
            }
        }
        regions.values().retainAll(existing);
        if (endpoints.contains(from)) {
            regions.put(from, ring.local().id());
        }
    }

    /** Returns the endpoints that are known to be in a region of the ring. */
    List<URI> in(RingRegion region, RingView ring) {
        if (ring.regions().size() == 1) {
            return endpoints;
        }
        List<URI> found = new ArrayList<>();
        for (URI endpoint : endpoints) {
            if (regions.getOrDefault(endpoint, -1) == region.id()) {
                found.add(endpoint);
            }
        }
        return found;
    }

    /** Returns the endpoints whose region is not known. */
    List<URI> unknown() {
        List<URI> found = new ArrayList<>(endpoints);
        found.removeAll(regions.keySet());
        return found;
    }

    boolean areMixed() {
        return new HashSet<>(regions.values()).size() > 1;
    }

    /** Whether an endpoint is known to be in another region than the given one. */
    boolean anyOutside(RingRegion region) {
        return regions.values().stream().anyMatch(id -> id != region.id());
    }

    /** Returns the message with which a client refuses endpoints in several regions. */
    String describeMixed(RingView ring) {
        StringJoiner examples = new StringJoiner(", ");
        String first = "";
        for (RingRegion region : ring.regions()) {
            List<URI> found = in(region, ring);
            if (!found.isEmpty()) {
                examples.add(found.get(0) + " is in " + region.name());
                first = first.isEmpty() ? region.name() : first;
            }
        }
        return "the endpoints are in several regions (" + examples + "); name the application's own region, as in "
                + "region(\"" + first + "\"), or list only its nodes";
    }
}
