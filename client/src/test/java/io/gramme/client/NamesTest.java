package io.gramme.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamesTest {
    @ParameterizedTest(name = "{index}")
    @ValueSource(strings = {"\ud83d", "a\ud83db", "a\ude00", "\ude00\ud83d", "\ud83d\ude00\ude00"})
    void rejectsLoneSurrogatesInsteadOfSelectingAnotherName(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> AsyncBucket.encodeKey(name, Codec.utf8()))
                .withMessageContaining("half of a surrogate pair");
        assertThatIllegalArgumentException().isThrownBy(() -> KeySelection.prefix(name));
        assertThatIllegalArgumentException().isThrownBy(() -> Range.prefix(name));
        assertThatIllegalArgumentException().isThrownBy(() -> KeyQuery.all().withPrefix(name));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ChangeOptions.defaults().withPrefix(name));
    }

    @Test
    void acceptsSurrogatePairs() {
        String name = "a\ud83d\ude00\ud83d\ude00";
        assertThat(AsyncBucket.encodeKey(name, Codec.utf8())).isEqualTo(name.getBytes(UTF_8));
    }
}
