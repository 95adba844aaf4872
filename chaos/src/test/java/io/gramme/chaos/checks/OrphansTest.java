package io.gramme.chaos.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everything that can find a fault belongs to a check, so that a verified commit has passed all of it. */
@Tag("full")
class OrphansTest {
    private static final SourceTree TREE = SourceTree.read(Path.of(".."));
    private static final List<JavaTests.Found> JAVA_TESTS = JavaTests.in(TREE.files());
    private static final Orphans ORPHANS = new Orphans(TREE);
    private static final String IN_A_MODULE = "ring/src/test/java/New.java";

    @Test
    void everyTestScriptCommandAndUpgradePathBelongsToACheck() {
        assertThat(JAVA_TESTS)
                .extracting(JavaTests.Found::topClass)
                .contains("OrphansTest", "PodIT", "ImportAdviceTest");
        assertThat(ORPHANS.among(JAVA_TESTS)).as("see .ci/checks.txt").isEmpty();
        assertThat(ORPHANS.others()).as("see .ci/checks.txt").isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class NewCheck { @Test void a() {} }                                  | no check selects
            @Tag("nightly") class NewTest { @Test void a() {} }                   | tags [nightly]
            @Tag("smoke") class NewIT { @Tag("full") @Test void a() {} }          | tags [full, smoke]
            class NewTest { static class Inner { @Test void a() {} } }            | does not discover a
            class NewTest { @Test private void a() {} }                           | does not discover a
            abstract class NewTest { @Test void a() {} }                          | does not discover a
            class NewTest { @Test @org.junit.jupiter.api.Disabled void a() {} }   | satisfies @Disabled
            @EnabledOnOs(OS.MAC) class NewIT { @Test void a() {} }                | satisfies @EnabledOnOs
            @EnabledIfSystemProperty(named = "gramme.strict", matches = "true") class NewIT { @Test void a() {} } | gramme.strict
            @EnabledIfSystemProperty(named = "gramme.image", matches = ".+") class KillAllIT { @Test void a() {} } | gramme.image
            """)
    void reportsAJavaTestThatNoCheckRuns(String source, String reason) {
        assertThat(newOrphans(IN_A_MODULE, source)).singleElement().asString().contains(reason);
    }

    @Test
    void reportsAJavaTestOutsideTheBuild() {
        for (String path : List.of(
                "bench/etcd/driver/src/test/java/NewTest.java",
                "ring/src/main/java/NewTest.java",
                "dist/src/test/java/NewTest.java")) {
            assertThat(newOrphans(path, "class NewTest { @Test void a() {} }"))
                    .containsExactly(path + ": is not in src/test/java of a module that has classes");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            class NewTest { @Nested class Inner { @Test void a() {} } }
            @Tag("full") class NewTest { @Tag("slow") @ParameterizedTest void a(int i) {} }
            @Tag("slow") @EnabledOnOs({OS.LINUX, OS.MAC}) class NewIT { @Test void a() {} }
            """)
    void acceptsAnOrdinaryNewTest(String source) {
        assertThat(newOrphans(IN_A_MODULE, source)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            client/python/tests/retries.py           | def test_retries(): ...        | no check's test runner
            client/typescript/test/more/new.test.js  | test()                         | no check's test runner
            client/typescript/test/retries.js        | import "node:test";            | no check's test runner
            build/try-something                      | '#!/bin/sh'                    | no check runs this script
            build/released/releases.txt              | 9.0.0 0123abcd                 | upgrade --from 9.0.0
            chaos/run                                | tests=DeathInMoveIT            | DeathInMoveIT: a check names
            docs/how-to/install.md                   | ```console                     | install.md: no check runs
            chaos/run                                | '  new) main=NewMain ;;'       | chaos/run new:
            """)
    void reportsAnotherTestThatNoCheckRuns(String path, String addedLine, String reason) {
        Orphans changed = new Orphans(TREE.with(path, TREE.text(path) + addedLine + "\n"));

        assertThat(changed.others()).anyMatch(orphan -> orphan.contains(reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            soak          | chaos/run soak:
            upgrade-0.3.0 | upgrade --from 0.3.0
            pod           | PodIT
            gossip        | no check sets gramme.gossip.large
            python        | client/python/check --all
            processes     | StormIT
            ci            | chaos/checks/OrphansTest
            """)
    void reportsWhatARemovedCheckRan(String check, String reason) {
        String checks = TREE.text(CheckCommands.CHECKS).replace("\n" + check + "|", "\n# " + check + "|");
        Orphans changed = new Orphans(TREE.with(CheckCommands.CHECKS, checks));

        assertThat(changed.others() + " " + changed.among(JAVA_TESTS)).contains(reason);
    }

    private static Set<String> newOrphans(String path, String source) {
        return ORPHANS.among(JavaTests.in(Map.of(path, "import org.junit.jupiter.api.*; " + source)));
    }
}
