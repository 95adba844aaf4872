package io.gramme.node.base.config;

import io.gramme.node.GeneratedDocument;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class ConfigReferenceTest {
    @Test
    void theReferenceMatchesTheCode() throws IOException {
        GeneratedDocument.check("docs/reference/configuration.md", ConfigReference.markdown());
    }
}
