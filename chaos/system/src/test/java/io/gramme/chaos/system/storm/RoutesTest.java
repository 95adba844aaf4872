package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.storm.Mix.Group;
import io.gramme.chaos.system.storm.Mix.Style;
import java.util.List;
import org.junit.jupiter.api.Test;

class RoutesTest {
    private static final JsonNode API = Route.specification();
    private final JsonNode changed = API.deepCopy();

    @Test
    void everyMixHasARequestForEachDataRouteAndMediaType() {
        List<Route> routes =
                Mix.of(1, Mix.LARGEST).groups().stream().map(Group::route).toList();

        assertThat(routes).containsAll(Route.DOCUMENTED);
        assertThat(requests(routes)).extracting(Request::target).noneMatch(target -> target.contains("{"));
    }

    @Test
    void aNewOperationNeedsARequest() {
        changed.withObject("/paths/~1v1~1new/get")
                .put("operationId", "new")
                .putObject("responses")
                .putObject("204");

        assertThatThrownBy(() -> requests(Route.parse(changed))).hasMessageContaining("no request for new");
    }

    @Test
    void aNewRequestFormatNeedsABody() {
        changed.withObject("/paths/~1v1~1batch/post/requestBody/content/text~1csv");

        assertThatThrownBy(() -> requests(Route.parse(changed))).hasMessageContaining("no body for batch(text/csv");
    }

    @Test
    void aNewResponseFormatIsRequested() {
        changed.withObject("/paths/~1v1~1batch/post/responses")
                .withObjectProperty("200")
                .withObject("/content/text~1csv");

        assertThat(requests(Route.parse(changed)))
                .anyMatch(request -> "text/csv".equals(request.headers().get("Accept")));
    }

    private static List<Request> requests(List<Route> routes) {
        Workload workload = new Workload(new Dataset("1"));
        return routes.stream()
                .map(route -> workload.next(new Group(1, route, Mix.LARGE, Style.PLAIN, 1), 1, 0, "\"none\""))
                .toList();
    }
}
