package io.gramme.common.stream;

/** One message of a client stream. Arrays are shared, not copied. */
public sealed interface Frame {
    /** The protocol name in the {@code Upgrade} header. */
    String PROTOCOL = "gramme/1";

    /** The path at which a connection is upgraded to a stream. */
    String PATH = "/v1/stream";

    /**
     * A client's request, equivalent to an HTTP request.
     *
     * @param id chosen by the client and unique among its requests in flight; the response repeats it
     * @param target the raw path and query
     */
    record Request(int id, String method, String target, Fields fields, byte[] body) implements Frame {}

    /** The single response to a request. Responses may arrive in any order. */
    record Response(int id, int status, Fields fields, byte[] body) implements Frame {}

    /** The client no longer waits for this response. The request may still be executed. */
    record Cancel(int id) implements Frame {}

    /** A liveness check from either side. The {@link Pong} repeats the id. */
    record Ping(int id) implements Frame {}

    record Pong(int id) implements Frame {}

    /**
     * The stream's limits, which the node sends as its first frame and whenever they change.
     *
     * @param maxRequests the maximum number of requests in flight on this stream
     * @param bytes the maximum size of a frame, excluding its length field
     */
    record Limits(int maxRequests, int bytes) implements Frame {}

    /** The node has a newer ring than it last announced. */
    record RingChanged(String epoch) implements Frame {}

    /** The node is stopping. It completes the requests in flight; the client should send new ones elsewhere. */
    record Draining() implements Frame {}

    /** A complete frame of an unknown kind, possibly from a later release. */
    record Unknown(int kind, int id) implements Frame {}

    /** Marks unparsable input. Nothing after it can be read. */
    record Malformed(String reason) implements Frame {}
}
