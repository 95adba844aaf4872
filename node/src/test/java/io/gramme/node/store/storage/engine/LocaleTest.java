package io.gramme.node.store.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.sim.SimFiles;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LocaleTest {
    private final Locale original = Locale.getDefault(Locale.Category.FORMAT);

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(Locale.Category.FORMAT, original);
    }

    @Test
    void keepsAllKeysThroughRestartsInALocaleWithOtherDigits() {
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG-u-nu-arab"));
        SimFiles files = SimFiles.empty();
        for (int start = 0; start < 3; start++) {
            EngineFixture fixture = new EngineFixture(files, 1);
            for (int i = 0; i < 100 * start; i++) {
                assertThat(fixture.get("key" + i)).isEqualTo("value");
            }
            for (int i = 100 * start; i < 100 * start + 100; i++) {
                fixture.put("key" + i, "value");
            }
            fixture.flush();
            fixture.close();
        }
    }
}
