package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CatchUpTest {
    /** Evaluates a cluster in which region us has the given state, and region eu has the given lag towards it. */
    private static String missing(String state, double seconds, int due, int reportedAgo, int waited)
            throws IOException {
        String document = """
                {"regions":[
                 {"name":"eu","state":"serving","lag":[{"to":"us","seconds":%s,"partitionsDue":%d,"reportedSecondsAgo":%d}]},
                 {"name":"us","state":"%s","lag":[{"to":"eu","seconds":0,"partitionsDue":0,"reportedSecondsAgo":0}]}]}
                """.formatted(seconds, due, reportedAgo, state);
        return CatchUp.missing(RegionStatus.listOf(new ObjectMapper().readTree(document)), Duration.ofSeconds(waited));
    }

    @Test
    void aSteadyLagUnderLoadDoesNotProlongTheWait() throws IOException {
        assertThat(missing("serving", 0.4, 0, 0, 3)).isEmpty();
    }

    @Test
    void aReportFromBeforeTheWaitProvesNothing() throws IOException {
        assertThat(missing("serving", 0, 0, 0, 1)).isNotEmpty();
        assertThat(missing("serving", 0, 0, 9, 10)).isNotEmpty();
    }

    @Test
    void waitsForOlderWritesAndDuePartitions() throws IOException {
        assertThat(missing("serving", 130, 0, 0, 60)).startsWith("the lag from eu to us is 2 min");
        assertThat(missing("serving", 1, 4, 0, 60)).endsWith("with 4 partitions due");
    }

    @Test
    void waitsForAFillingRegionButNotForTheLagTowardsALeavingOne() throws IOException {
        assertThat(missing("filling", 0, 0, 0, 60)).isEqualTo("the region us is filling");
        assertThat(missing("leaving", 500, 4, 0, 60)).isEmpty();
    }
}
