package io.gramme.common.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FieldsTest {
    @Test
    void findsANameInAnyCaseAndReplacesAllItsValues() {
        Fields fields = new Fields().add("ETag", "1").add("Accept", "*/*").add("etag", "2");
        assertThat(fields.get("eTAG")).isEqualTo("1");
        assertThat(fields.get("vary")).isNull();
        assertThat(fields.set("ETAG", "3"))
                .isEqualTo(new Fields().add("Accept", "*/*").add("ETAG", "3"));
        assertThat(fields.size()).isEqualTo(2);
    }
}
