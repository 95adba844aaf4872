package io.gramme.node.api.http;

import io.gramme.node.api.http.data.BatchRoutes;
import io.gramme.node.api.http.data.BucketRoutes;
import io.gramme.node.api.http.data.ChangeRoutes;
import io.gramme.node.api.http.data.FindRoutes;
import io.gramme.node.api.http.data.IndexRoutes;
import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.api.http.data.SweepRoutes;
import io.gramme.node.api.http.exchange.KvPath;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.function.Consumer;

/**
 * Serves the data routes on the admin port too, with the same permissions as on the data port. The console is served
 * from the admin port, and browsers do not let it call another origin. A restore, which needs both kinds of routes, can
 * use one forwarded port.
 *
 * <p>A stored value may be an HTML page with scripts. So that it cannot act with the console's privileges, it is
 * sandboxed in an origin of its own and may not run scripts.
 */
record AdminPortRouter(Consumer<HttpServerRequest> data, Consumer<HttpServerRequest> admin)
        implements Consumer<HttpServerRequest> {
    private static final String SANDBOX_POLICY = "default-src 'none'; sandbox";

    private static boolean isDataPath(String path) {
        return path.startsWith(KvPath.KV_PREFIX)
                || path.startsWith(KvPath.ITEMS_PREFIX)
                || path.startsWith(KvPath.STRONG_PREFIX)
                || path.startsWith(KvPath.LOCKS_PREFIX)
                || path.startsWith(IndexRoutes.PATH)
                || path.startsWith(FindRoutes.PATH)
                || path.startsWith(SweepRoutes.COUNT)
                || path.startsWith(SweepRoutes.CLEAR)
                || path.startsWith(ChangeRoutes.PATH)
                || path.equals(ChangeRoutes.CLUSTER_PATH)
                || path.startsWith(RingRoutes.LOCATE)
                || path.equals(RingRoutes.RING)
                || path.equals(BatchRoutes.PATH)
                || path.equals(BucketRoutes.PATH)
                || path.startsWith(BucketRoutes.PATH + "/");
    }

    @Override
    public void accept(HttpServerRequest request) {
        if (!isDataPath(String.valueOf(request.path()))) {
            admin.accept(request);
            return;
        }
        HttpServerResponse response = request.response();
        response.putHeader("Content-Security-Policy", SANDBOX_POLICY).putHeader("X-Content-Type-Options", "nosniff");
        data.accept(request);
    }
}
