package io.gramme.bench.scale;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/** The least that a get over HTTP can cost: the node's Vert.x and Netty, serving 1 kB from a map. */
public final class BareServer {
    private BareServer() {}

    /** Listens on the given port, prints it, and exits at the end of its input. */
    public static void main(String[] arguments) throws IOException {
        Map<String, byte[]> values = new HashMap<>();
        Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1).setPreferNativeTransport(true))
                .createHttpServer()
                .requestHandler(request -> request.response()
                        .putHeader("Content-Type", "application/octet-stream")
                        .end(Buffer.buffer(values.computeIfAbsent(request.path(), key -> new byte[1_000]))))
                .listen(Integer.parseInt(arguments[0]), "127.0.0.1")
                .await();
        System.out.println(arguments[0]);
        System.in.readAllBytes();
        System.exit(0);
    }
}
