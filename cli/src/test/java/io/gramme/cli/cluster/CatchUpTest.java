package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a steady lag under load         | serving | 0.4 | 0 | 0  | 3  | ''
            a report from before the wait   | serving | 0   | 0 | 0  | 1  | the lag from eu to us is 0.0 s, with 0 partitions due
            a report that is old            | serving | 0   | 0 | 9  | 10 | the lag from eu to us is 0.0 s, with 0 partitions due
            a write from before the wait    | serving | 130 | 0 | 0  | 60 | the lag from eu to us is 2 min, with 0 partitions due
            partitions that need a push     | serving | 1   | 4 | 0  | 60 | the lag from eu to us is 1.0 s, with 4 partitions due
            a filling region                | filling | 0   | 0 | 0  | 60 | the region us is filling
            the lag towards a leaving one   | leaving | 500 | 4 | 0  | 60 | ''
            """)
    void waitsForTheWritesFromBeforeItBegan(
            String name, String state, String seconds, int due, int reportedAgo, int waited, String missing)
            throws IOException {
        String document = """
                {"regions":[
                 {"name":"eu","state":"serving","lag":[{"to":"us","seconds":%s,"partitionsDue":%d,"reportedSecondsAgo":%d}]},
                 {"name":"us","state":"%s","lag":[{"to":"eu","seconds":0,"partitionsDue":0,"reportedSecondsAgo":0}]}]}
                """.formatted(seconds, due, reportedAgo, state);

        assertThat(CatchUp.missing(new ObjectMapper().readTree(document), Duration.ofSeconds(waited)))
                .isEqualTo(missing);
    }
}
