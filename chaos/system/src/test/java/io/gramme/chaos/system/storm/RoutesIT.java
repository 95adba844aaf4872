package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Pace;
import io.gramme.chaos.system.storm.Mix.Protocol;
import io.gramme.chaos.system.storm.Mix.Style;
import io.gramme.testkit.Await;
import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A storm accepts refusals, so it would not notice a request that never gets the response that it is meant for. */
@Tag("slow")
class RoutesIT {
    @Test
    @Timeout(600)
    void anIdleNodeRespondsToEachRequestInTheFormatOfItsRoute() throws Exception {
        StormCluster.Setup setup = new StormCluster.Setup(1, 512, false);
        try (StormCluster cluster = new StormCluster(setup, Optional.empty(), "-XX:TieredStopAtLevel=1")) {
            cluster.start();
            Workload workload = new Workload(Dataset.load(cluster));
            for (Protocol protocol : Protocol.values()) {
                for (Route route : Mix.ROUTES) {
                    Group group = new Group(1, route, Mix.SMALL, new Style(protocol, Pace.FAST, 1), 1);
                    if (protocol == Protocol.HTTP || !route.needsHttp()) {
                        // A busy machine may make a request late, and not every route takes a longer timeout.
                        Await.until(group + " fails", StormCluster.TIMEOUT, 500, () -> check(cluster, group, workload));
                    }
                }
            }
        }
    }

    private static boolean isExpected(Route route, Response response) {
        String type = route.responseType().equals(Route.ANY) ? "" : route.responseType();
        return Workload.isIntended(route, response.status())
                || (response.isSuccess()
                        && response.headers().getOrDefault("content-type", "").startsWith(type));
    }

    private static String check(StormCluster cluster, Group group, Workload workload) {
        try (Socket socket = new Socket()) {
            Connection connection =
                    cluster.connect(socket, cluster.nodes.node(1).data(), group.style());
            if (group.style().protocol() == Protocol.STREAM) {
                assertThat(connection.upgrade()).isEqualTo(101);
            }
            Request request = workload.next(group, 1, 0, connection.etag());
            connection.send(group.route().isFeed() ? request.withParameter("follow=false") : request);
            connection.flush();
            Response response = connection.receive(false);
            return isExpected(group.route(), response) ? "" : response.toString();
        } catch (IOException | InterruptedException e) {
            throw new AssertionError(group + " got no response", e);
        }
    }
}
