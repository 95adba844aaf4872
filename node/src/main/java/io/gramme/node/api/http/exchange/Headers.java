package io.gramme.node.api.http.exchange;

import io.vertx.core.http.HttpHeaders;

/** Pre-encoded header names and constant values. */
public final class Headers {
    public static final CharSequence CONTEXT = HttpHeaders.createOptimized("Gramme-Context");
    public static final CharSequence REQUEST_ID = HttpHeaders.createOptimized("Gramme-Request-Id");
    /** The level of the API, which rises with each addition that a client may have to detect. */
    public static final CharSequence API = HttpHeaders.createOptimized("Gramme-Api");

    public static final CharSequence API_LEVEL = HttpHeaders.createOptimized("1");
    /** The name of the responding node. */
    public static final CharSequence NODE = HttpHeaders.createOptimized("Gramme-Node");

    /** The cluster's id: in the ring's response, and in a request that is meant for this cluster only. */
    public static final CharSequence CLUSTER = HttpHeaders.createOptimized("Gramme-Cluster");

    static final CharSequence RING_EPOCH = HttpHeaders.createOptimized("Gramme-Ring-Epoch");
    /** The cluster time in milliseconds, in the response to a change that a client may hedge. */
    public static final CharSequence TIME = HttpHeaders.createOptimized("Gramme-Time");

    /** The same time in every response, once the cluster accepts {@link #START_BY} on any change. */
    static final CharSequence CLOCK = HttpHeaders.createOptimized("Gramme-Clock");

    public static final CharSequence START_BY = HttpHeaders.createOptimized("Gramme-Start-By");
    public static final CharSequence REPLIES = HttpHeaders.createOptimized("Gramme-Replies");
    /** Declares that the application chose the request id, so that an earlier call may have had it. */
    static final CharSequence SHARED_ID = HttpHeaders.createOptimized("Gramme-Shared-Id");

    public static final CharSequence OWNERS = HttpHeaders.createOptimized("Gramme-Owners");
    public static final CharSequence DURABLE = HttpHeaders.createOptimized("Gramme-Durable");
    public static final CharSequence REGIONS = HttpHeaders.createOptimized("Gramme-Regions");
    public static final CharSequence SIBLINGS = HttpHeaders.createOptimized("Gramme-Siblings");
    /** Marks a read in a merge bucket. */
    public static final CharSequence DOCUMENT = HttpHeaders.createOptimized("Gramme-Document");

    public static final CharSequence TTL = HttpHeaders.createOptimized("Gramme-Ttl");
    public static final CharSequence EXPIRES = HttpHeaders.createOptimized("Gramme-Expires");
    public static final CharSequence READ_AFTER = HttpHeaders.createOptimized("Gramme-Read-After");
    /** Requests a {@code Server-Timing} header in the response. Its value is ignored. */
    static final CharSequence TIMING = HttpHeaders.createOptimized("Gramme-Timing");

    /** W3C Trace Context. */
    public static final CharSequence TRACEPARENT = HttpHeaders.createOptimized("traceparent");

    public static final CharSequence TRACESTATE = HttpHeaders.createOptimized("tracestate");

    static final CharSequence SERVER_TIMING = HttpHeaders.createOptimized("Server-Timing");
    public static final CharSequence IDEMPOTENCY_KEY = HttpHeaders.createOptimized("Idempotency-Key");
    public static final CharSequence SEQUENCE = HttpHeaders.createOptimized("Gramme-Sequence");
    public static final CharSequence VERSION = HttpHeaders.createOptimized("Gramme-Version");
    public static final CharSequence SINCE = HttpHeaders.createOptimized("Gramme-Since");
    public static final CharSequence REPEAT = HttpHeaders.createOptimized("Gramme-Repeat");
    public static final CharSequence FENCE = HttpHeaders.createOptimized("Gramme-Fence");
    public static final String META_PREFIX = "gramme-meta-";

    public static final CharSequence PROBLEM_JSON = HttpHeaders.createOptimized("application/problem+json");
    public static final CharSequence JSON = HttpHeaders.createOptimized("application/json");
    public static final String SIBLINGS_JSON = "application/vnd.gramme.siblings+json";
    public static final CharSequence VARY_ACCEPT = HttpHeaders.createOptimized("Accept");

    private Headers() {}
}
