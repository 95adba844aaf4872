package io.gramme.node.api.http.exchange;

import io.gramme.node.base.admission.BucketShare;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request and its response channel, independent of the transport. The request arrived by HTTP ({@link HttpCall}), was
 * forwarded by another node ({@code ForwardedCall}), or is a frame of a client stream ({@code StreamCall}). The routes
 * treat all three alike. Confined to one event loop.
 */
public interface Call {
    HttpMethod method();

    /** The raw path, never normalised. */
    String path();

    /** The raw query, or {@code null} if there is none. */
    @Nullable
    String query();

    @Nullable
    String header(CharSequence name);

    void forEachHeader(BiConsumer<String, String> action);

    /** The connection's remote address, or {@code null} for a forwarded request. */
    default @Nullable String remoteAddress() {
        return null;
    }

    /** Whether the response can be streamed. */
    default boolean canStream() {
        return false;
    }

    /** The subject of the client certificate in RFC 2253 form, or {@code null} if there is none. */
    default @Nullable String certificate() {
        return null;
    }

    /** The length of the body, or -1 if it is unknown. */
    long bodyBytes();

    /** Whether the client waits for 100 Continue before it sends the body. */
    default boolean expectsContinue() {
        return false;
    }

    /** Whether the memory budget has admitted the body already, when it was read. */
    default boolean isBodyReserved() {
        return false;
    }

    /** How long the latest bytes of the request had waited in this node before they were passed on. */
    default long waitedMillis() {
        return 0;
    }

    /**
     * Holds back the rest of the body, or lets it arrive again.
     *
     * @param onNoRoom must let it arrive, because there is no memory to hold it back
     */
    default void setReading(boolean enabled, Runnable onNoRoom) {}

    /** Sets the task for when the client has closed its sending side. It may still read the response. */
    default void onInputEnd(Runnable task) {}

    /** Whether a body follows, which is lost unless the current task begins to read it. */
    default boolean isBodyPending() {
        return false;
    }

    /** Reads the body. The reader is notified once, of either its end or a failure. */
    void readBody(BodyReader reader);

    /** Receives a request body. */
    interface BodyReader {
        void onChunk(Buffer chunk);

        void onEnd();

        /** Receives the entire body, instead of {@link #onChunk} and {@link #onEnd}. */
        void onFullBody(byte[] body);

        void onFailure();
    }

    /** Stops reading the body after a delay. Closing immediately would cause a reset and lose the response. */
    void closeAfterLinger();

    /** Registers a callback that runs once if the client stops waiting for the response. */
    void onDisconnect(Runnable task);

    /** Whether it is too late to send a response. */
    boolean isFinished();

    void setHeader(CharSequence name, CharSequence value);

    /**
     * Sends the response with the headers set so far.
     *
     * @param body the body, which the call now owns, or {@code null} for none
     * @param share supplies the share in which an unsent body counts
     */
    void respond(int status, @Nullable ResponseBody body, Supplier<BucketShare> share);

    /** Responds with an internal error after a handler has thrown, which is a bug. */
    void onInternalError(RuntimeException fault);
}
