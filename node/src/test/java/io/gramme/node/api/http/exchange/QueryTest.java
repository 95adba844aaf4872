package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class QueryTest {
    private static Query query(String raw) {
        return new Query(raw).allowing(Set.of("r", "timeout", "force"));
    }

    @Test
    void parsesTheParametersOfTheRoute() {
        Query query = query("r=2&timeout=1500ms&force");
        assertThat(query.number("r", 1, 3)).isEqualTo(2);
        assertThat(query.millis("timeout", 1, 60_000)).isEqualTo(1500);
        assertThat(query.flag("force")).isTrue();
        assertThat(query.problem()).isNull();
    }

    @Test
    void describesEveryKindOfInvalidParameter() {
        assertThat(problemDetail("q=1")).contains("unknown parameter q");
        assertThat(problemDetail("q=1&q=2")).contains("unknown parameter q");
        assertThat(problemDetail("r=1&r=2")).contains("given twice");
        assertThat(problemDetail("r=%zz")).contains("percent-escape");
        assertThat(problemDetail("r=0")).contains("from 1 to 3");
        assertThat(problemDetail("r=99999999999")).contains("from 1 to 3");
        assertThat(problemDetail("timeout=soon")).contains("duration");
        assertThat(problemDetail("timeout=9999999999999d")).contains("duration");
        assertThat(problemDetail("force=maybe")).contains("neither true nor false");
    }

    @Test
    void acceptsDurationsAndBooleansInHumanNotation() {
        for (String twoSeconds : List.of("2000", "2s", "2+s", "2%20S", "2sec", "+2000+ms+")) {
            assertThat(query("timeout=" + twoSeconds).millis("timeout", 1, 60_000))
                    .as(twoSeconds)
                    .isEqualTo(2000);
        }
        assertThat(query("timeout=0.5m").millis("timeout", 1, 60_000)).isEqualTo(30_000);
        for (String yes : List.of("true", "True", "YES", "1", "on", "")) {
            assertThat(query("force=" + yes).flag("force")).as(yes).isTrue();
        }
        for (String no : List.of("false", "False", "no", "0", "off")) {
            assertThat(query("force=" + no).flag("force")).as(no).isFalse();
        }
        assertThat(query("").flag("force")).isFalse();
    }

    private static String problemDetail(String raw) {
        Query query = query(raw);
        query.number("r", 1, 3);
        query.millis("timeout", 1, 60_000);
        query.flag("force");
        assertThat(query.problem()).as(raw).isNotNull();
        return query.problem().detail();
    }

    @Test
    void unitsAreMillisecondsToDays() {
        assertThat(Durations.parseMillis("7")).isEqualTo(7);
        assertThat(Durations.parseMillis("7s")).isEqualTo(7_000);
        assertThat(Durations.parseMillis("7m")).isEqualTo(420_000);
        assertThat(Durations.parseMillis("7h")).isEqualTo(25_200_000);
        assertThat(Durations.parseMillis("7d")).isEqualTo(604_800_000);
        assertThat(Durations.parseMillis("-7s")).isNull();
        assertThat(Durations.parseTtlMillis("7s")).isEqualTo(7_000);
        assertThat(Durations.parseTtlMillis("7"))
                .as("a lifetime needs a unit; other systems assume seconds")
                .isNull();
        assertThat(Durations.parseTtlMillis("")).isNull();
        assertThat(Durations.parseTtlMillis("1.5 H")).isEqualTo(5_400_000);
    }

    @Test
    void etagsIgnoreWeaknessAndRepresentationSuffix() {
        assertThat(Etags.versions("W/\"a\", \"b;j\",c")).containsExactly("a", "b", "c");
    }
}
