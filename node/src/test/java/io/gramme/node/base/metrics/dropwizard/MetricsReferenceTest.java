package io.gramme.node.base.metrics.dropwizard;

import io.gramme.node.GeneratedDocument;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MetricsReferenceTest {
    @Test
    void theReferenceMatchesTheCode() throws IOException {
        GeneratedDocument.check("docs/reference/metrics.md", MetricsReference.markdown());
    }
}
