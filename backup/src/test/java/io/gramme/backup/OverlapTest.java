package io.gramme.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.backup.catalog.GenerationSummary;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class OverlapTest {
    @Test
    void restoresTheLastVerifiedTimeIfAnyObjectOfTheSuccessorsCopyIsAltered() throws IOException {
        ModelBackup backup = new ModelBackup(1);
        backup.start(ModelBackup.generationsOf(40, 3_600));
        backup.run(60);
        List<GenerationSummary> generations = backup.catalog.examine(object -> true);
        long lastMillis = generations.get(0).ranges().list().get(0).until();
        assertThat(generations.get(1).ranges().list().get(0).from()).isLessThanOrEqualTo(lastMillis);

        for (String name :
                backup.repository.dataObjects(generations.get(1).name()).keySet()) {
            backup.store.objects.get(name)[20] ^= 1;
            backup.assertRestores(lastMillis);
            assertThat(backup.catalog.at(lastMillis, false).readBuckets(backup.repository))
                    .isNotEmpty();
            backup.store.objects.get(name)[20] ^= 1;
        }
    }
}
