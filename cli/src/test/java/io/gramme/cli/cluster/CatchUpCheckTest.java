package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class CatchUpCheckTest {
    /** Evaluates a cluster in which region us has the given state, and region eu has the given lag towards it. */
    private static String unmetCondition(
            String state, double lagSeconds, int partitionsDue, int reportedSecondsAgo, int waitedSeconds)
            throws IOException {
        String document = """
                {"regions":[
                 {"name":"eu","state":"serving","lag":[{"to":"us","seconds":%s,"partitionsDue":%d,"reportedSecondsAgo":%d}]},
                 {"name":"us","state":"%s","lag":[{"to":"eu","seconds":0,"partitionsDue":0,"reportedSecondsAgo":0}]}]}
                """.formatted(lagSeconds, partitionsDue, reportedSecondsAgo, state);
        return CatchUpCheck.unmetCondition(
                RegionStatus.listOf(new ObjectMapper().readTree(document)), Duration.ofSeconds(waitedSeconds));
    }

    @Test
    void aSteadyLagUnderLoadDoesNotProlongTheWait() throws IOException {
        assertThat(unmetCondition("serving", 0.4, 0, 0, 3)).isEmpty();
    }

    @Test
    void ignoresAReportFromBeforeTheWaitStarted() throws IOException {
        assertThat(unmetCondition("serving", 0, 0, 0, 1)).isNotEmpty();
        assertThat(unmetCondition("serving", 0, 0, 9, 10)).isNotEmpty();
    }

    @Test
    void waitsForOlderWritesAndDuePartitions() throws IOException {
        assertThat(unmetCondition("serving", 130, 0, 0, 60)).startsWith("the lag from eu to us is 2 min");
        assertThat(unmetCondition("serving", 1, 4, 0, 60)).endsWith("with 4 partitions due");
    }

    @Test
    void waitsForAFillingRegionButNotForTheLagTowardsALeavingOne() throws IOException {
        assertThat(unmetCondition("filling", 0, 0, 0, 60)).isEqualTo("the region us is filling");
        assertThat(unmetCondition("leaving", 500, 4, 0, 60)).isEmpty();
    }
}
