package io.gramme.node.api.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketSettingsJsonTest {
    private static final BucketSettings EXPECTED =
            new BucketSettings(2, null, null, null, true, Siblings.LWW, 5_400_000L, false, 65_536);

    private static BucketSettingsJson apply(String json) throws IOException {
        return BucketSettingsJson.apply(BucketSettings.NONE, new ObjectMapper().readTree(json), 3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'r':2,'sloppy':true,'siblings':'lww','ttl':'90m','requireContext':false,'maxValueBytes':65536}",
                "{'r':'2','sloppy':'Yes','siblings':'LWW','ttl':'1.5 h','requireContext':'no','maxValueBytes':'64KB'}"
            })
    void acceptsSettingsInHumanNotation(String json) throws IOException {
        assertThat(apply(json.replace('\'', '"'))).isEqualTo(new BucketSettingsJson(EXPECTED, null));
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'availability':'99.95%','latency':'50ms'}", "{'availability':99.95,'latency':'0.05 s'}"})
    void objectivesRoundTrip(String json) throws IOException {
        BucketSettings parsed = apply(json.replace('\'', '"')).settings();
        ObjectNode written = new ObjectMapper().createObjectNode();
        BucketSettingsJson.write(written, parsed);
        assertThat(written.path("availability").asText()).isEqualTo("99.95%");
        assertThat(written.path("latency").asText()).isEqualTo("50ms");
        assertThat(BucketPolicyJson.extract(written).values()).containsOnly(0L);
        assertThat(BucketSettingsJson.apply(BucketSettings.NONE, written, 3).settings())
                .isEqualTo(parsed);
        assertThat(parsed.hasObjective()).isTrue();
    }

    @Test
    void rejectsAnObjectiveOutOfRange() throws IOException {
        assertThat(apply("{\"availability\":\"100%\"}").problem())
                .isEqualTo("availability is \"100%\", expected a percentage from 95% to 99.999%");
        assertThat(apply("{\"availability\":0.999}").problem()).contains("from 95%");
        assertThat(apply("{\"latency\":\"50\"}").problem()).contains("a duration from 1ms to 1m");
    }

    @Test
    void namesInvalidSettings() throws IOException {
        assertThat(apply("{\"r\":4}").problem()).isEqualTo("r is 4, expected a whole number from 1 to 3");
        assertThat(apply("{\"r\":\"two\"}").problem()).contains("r is \"two\"");
        assertThat(apply("{\"r\":1.5}").problem()).contains("r is 1.5");
        assertThat(apply("{\"sloppy\":\"maybe\"}").problem()).contains("expected true or false");
        assertThat(apply("{\"sloppy\":7}").problem()).contains("expected true or false");
        assertThat(apply("{\"ttl\":\"5\"}").problem()).contains("a duration with a unit");
    }
}
