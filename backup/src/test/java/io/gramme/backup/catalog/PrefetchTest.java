package io.gramme.backup.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefetchTest {
    @Test
    void cancelsTheOtherDownloadsWhenOneFails() throws IOException {
        List<Runnable> queued = new ArrayList<>();
        List<String> downloaded = new ArrayList<>();
        Prefetch prefetch = new Prefetch(queued::add);
        prefetch.add(1, () -> {
            throw new IOException("the store is down");
        });
        prefetch.add(1, () -> {
            downloaded.add("second");
            return () -> {};
        });

        queued.get(0).run();
        assertThatThrownBy(prefetch::finish).hasMessage("the store is down");
        queued.get(1).run();

        assertThat(downloaded).isEmpty();
    }
}
