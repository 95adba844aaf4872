package io.gramme.chaos.system.storm;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
class StormIT {
    /** The seeds have unfinished uploads, reads on streams and long batches. A busy machine may recover slowly. */
    @Test
    @Timeout(600)
    void smallNodesSurviveStormsAndLoseNoWrite() throws Exception {
        String options = "--seeds 0,4,32 --seconds 3 --recovery-seconds 300 --live-seconds 300"
                + " --jvm -XX:TieredStopAtLevel=1";
        assertThat(new StormMain(options.split(" ")).run()).isEmpty();
    }
}
