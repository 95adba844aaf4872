package io.gramme.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class DiskForecastTest {
    @Test
    void aFullDiskPrecedesOneThatIsFilling() throws IOException {
        String members = """
                [{"name": "n1", "disk": {"roomBytes": 9, "secondsUntilFull": 60}},
                 {"name": "n2", "disk": {"roomBytes": 0}}]""";
        assertThat(DiskForecast.line(new ObjectMapper().readTree(members))).isEqualTo("disks: n2 is full\n");
    }
}
