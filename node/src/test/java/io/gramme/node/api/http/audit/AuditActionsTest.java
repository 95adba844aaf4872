package io.gramme.node.api.http.audit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

class AuditActionsTest {
    private static String action(String method, String pattern, String path, String body) {
        return AuditActions.of(method, pattern, path, null, body.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void actionsMatchTheCliCommands() {
        assertThat(action("POST", "/v1/admin/plan/join", "/v1/admin/plan/join", "{\"node\": \"n4\"}"))
                .isEqualTo("plan join n4");
        assertThat(action("POST", "/v1/admin/recover", "/v1/admin/recover", "{\"lost\": [\"n1\", \"n2\"]}"))
                .isEqualTo("cluster recover without n1,n2");
        assertThat(action("POST", "/v1/admin/recover", "/v1/admin/recover", "{\"lostRegion\": \"eu\"}"))
                .isEqualTo("cluster recover without region eu");
        String removePath = "/v1/admin/plan/region/remove";
        assertThat(action("POST", removePath, removePath, "{\"region\": \"us\", \"lost\": true}"))
                .isEqualTo("plan region remove us lost=true");
        assertThat(action("DELETE", "/v1/admin/tokens/", "/v1/admin/tokens/shop", ""))
                .isEqualTo("token revoke shop");
        assertThat(action("PATCH", "/v1/buckets/", "/v1/buckets/caf%C3%A9", "{\"r\":1,\"siblings\":\"lww\"}"))
                .isEqualTo("bucket set café r=1 siblings=lww");
        assertThat(action("POST", "/v1/admin/drain", "/v1/admin/drain", "no json"))
                .isEqualTo("node drain");
    }

    /** The body of an unknown route may contain secrets. */
    @Test
    void describesAnUnknownRouteWithoutItsBody() {
        assertThat(action("POST", "/v1/new", "/v1/new", "{\"secret\":\"x\"}")).isEqualTo("POST /v1/new");
    }

    /** A user may send a secret, assuming that the client chooses the token. */
    @Test
    void describesATokenByItsKnownFieldsOnly() {
        String body = "{\"name\":\"shop\",\"allow\":[\"read\",\"write\"],\"token\":\"x\",\"requests\":\"5/s\"}";
        assertThat(action("POST", "/v1/admin/tokens", "/v1/admin/tokens", body))
                .isEqualTo("token create shop allow=read,write requests=5/s");
    }

    /** Covers every route in openapi.yaml that may change something other than values or the backup's progress. */
    @Test
    void everyMutatingRouteHasAnAction() throws IOException {
        Path file = Path.of("src/main/resources/io/gramme/node/api/http/openapi.yaml");
        Map<String, Object> document = new Yaml(new SafeConstructor(new LoaderOptions())).load(Files.readString(file));
        List<String> undescribed = new ArrayList<>();
        ((Map<?, ?>) Objects.requireNonNull(document.get("paths"))).forEach((path, methods) -> {
            String pattern = path.toString().replaceFirst("\\{.*", "");
            for (Object method : ((Map<?, ?>) methods).keySet()) {
                String name = method.toString().toUpperCase(java.util.Locale.ROOT);
                boolean isValueRoute = List.of(
                                "/v1/kv/", "/v1/items/", "/v1/strong/", "/v1/locks/", "/v1/clear/", "/v1/batch")
                        .contains(pattern);
                if (List.of("PUT", "POST", "PATCH", "DELETE").contains(name)
                        && !isValueRoute
                        && !pattern.equals("/v1/admin/backup/progress")
                        && !AuditActions.hasDescription(name, pattern)) {
                    undescribed.add(name + " " + pattern);
                }
            }
        });
        assertThat(undescribed).isEmpty();
    }
}
