package io.gramme.node.api.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NegotiationTest {
    private static final List<String> OFFERED = List.of("application/json", "application/x-ndjson");

    private static String best(String accept) {
        return Negotiation.best(accept, OFFERED);
    }

    @Test
    void defaultsToTheFirstOfferedType() {
        assertThat(best(null)).isEqualTo("application/json");
        assertThat(best("*/*")).isEqualTo("application/json");
        assertThat(best("application/*")).isEqualTo("application/json");
    }

    @Test
    void choosesByTheWeightOfTheMostSpecificRange() {
        assertThat(best("application/x-ndjson")).isEqualTo("application/x-ndjson");
        assertThat(best("application/json;q=0.5, application/x-ndjson")).isEqualTo("application/x-ndjson");
        assertThat(best("*/*, application/json;q=0")).isEqualTo("application/x-ndjson");
        assertThat(best("APPLICATION/JSON; q=1.0; a=b")).isEqualTo("application/json");
    }

    @Test
    void rejectsTypesThatAreNotOfferedOrHaveZeroWeight() {
        assertThat(best("text/html")).isNull();
        assertThat(best("*/*;q=0")).isNull();
        assertThat(best("application/json;q=many")).isNull();
        assertThat(best(",;,")).isNull();
    }

    @Test
    void choosesTheRawValueUnlessTheDocumentIsPreferred() {
        String document = "application/vnd.gramme.siblings+json";
        assertThat(Negotiation.ofValue(null, "text/plain")).isEqualTo(ValueResponses.Representation.ANY);
        assertThat(Negotiation.ofValue("Text/Plain", "text/plain;charset=utf-8"))
                .isEqualTo(ValueResponses.Representation.ANY);
        assertThat(Negotiation.ofValue("application/octet-stream", "")).isEqualTo(ValueResponses.Representation.ANY);
        assertThat(Negotiation.ofValue(document + ", */*", "text/plain")).isEqualTo(ValueResponses.Representation.ANY);
        assertThat(Negotiation.ofValue(document, "text/plain")).isEqualTo(ValueResponses.Representation.DOCUMENT);
        assertThat(Negotiation.ofValue(document + ", text/plain;q=0.5", "text/plain"))
                .isEqualTo(ValueResponses.Representation.DOCUMENT);
        assertThat(Negotiation.ofValue("text/plain;q=0.000, */*", "text/plain"))
                .as("the value's own type is rejected, and any other is accepted")
                .isEqualTo(ValueResponses.Representation.DOCUMENT);
        assertThat(Negotiation.ofValue("image/png", "text/plain")).isEqualTo(ValueResponses.Representation.NONE);
    }

    @Test
    void ignoresTheProblemMediaType() {
        assertThat(Negotiation.ofValue("application/problem+json", "text/plain"))
                .isEqualTo(ValueResponses.Representation.ANY);
        assertThat(Negotiation.ofValue("application/problem+json, image/png", "text/plain"))
                .isEqualTo(ValueResponses.Representation.NONE);
        assertThat(best("application/problem+json")).isEqualTo("application/json");
    }
}
