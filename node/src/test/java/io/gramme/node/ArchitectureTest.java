package io.gramme.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Enforces the layers of ARCHITECTURE.md and the allowed dependencies between the packages within them. */
@Tag("full")
class ArchitectureTest {
    private static final String ROOT = "io.gramme.node.";
    private static final String APP = ROOT + "app..";
    private static final String HTTP = ROOT + "api.http..";
    private static final String RUNTIME = ROOT + "base.runtime..";

    private static final JavaClasses NODE_CLASSES = new ClassFileImporter()
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("io.gramme.node");

    /** From the bottom up. */
    private static final List<String> LAYERS = List.of("base", "store", "cluster", "replication", "api", "app");

    /**
     * The packages, and the modules ring and gossip, that each package may use. Every package may use the module
     * common, and {@code http} and {@code app} may use everything below them. A new dependency needs a decision record.
     */
    private static final String ALLOWED = """
            runtime:
            metrics:
            tls:
            config: ring tls
            logging: config
            traces: metrics runtime
            requests: metrics ring runtime traces
            admission: runtime metrics
            background: runtime metrics
            isolation: ring runtime
            causality: ring
            document: causality
            tree:
            terms: causality document ring
            storage: causality terms tree ring isolation runtime metrics
            register:
            transport: causality ring gossip admission isolation runtime metrics tls traces
            membership: causality gossip ring transport runtime metrics
            clocks: causality membership ring transport runtime metrics
            metadata: gossip ring transport membership admission runtime
            buckets: metadata ring transport membership admission runtime
            access: config ring metadata transport admission runtime
            backup: gossip ring metadata transport membership admission runtime
            indexes: gossip ring terms metadata transport membership admission runtime
            topology: ring register transport membership admission runtime metrics
            coordinator: causality document terms ring storage transport membership buckets admission requests isolation runtime metrics traces
            find: causality terms ring storage transport membership buckets coordinator admission background isolation runtime metrics
            handoff: causality ring storage transport membership background coordinator isolation runtime metrics
            names: ring storage membership background coordinator runtime metrics
            expiry: causality ring storage membership background isolation runtime metrics
            purge: causality document tree ring storage transport membership background isolation runtime metrics
            restore: causality ring storage transport membership background coordinator handoff purge isolation runtime metrics
            repair: causality tree ring storage transport membership background restore isolation runtime metrics
            rebalance: causality tree ring storage transport membership topology background restore isolation runtime metrics
            strong: causality ring storage transport membership buckets coordinator admission requests isolation runtime metrics
            feed: causality gossip ring storage transport membership buckets coordinator admission background requests runtime metrics isolation
            region: causality tree ring storage transport membership topology coordinator handoff purge restore repair admission isolation runtime metrics
            snapshot: causality document ring storage membership buckets topology background handoff runtime
            audit: runtime
            health: ring membership topology transport backup coordinator region isolation runtime metrics
            """;

    @Test
    void layersUseOnlyTheLayersBelowThem() {
        for (int layer = 0; layer < LAYERS.size() - 1; layer++) {
            noClasses()
                    .that()
                    .resideInAPackage(ROOT + LAYERS.get(layer) + "..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(LAYERS.stream()
                            .skip(layer + 1)
                            .map(above -> ROOT + above + "..")
                            .toArray(String[]::new))
                    .check(NODE_CLASSES);
        }
    }

    @Test
    void packagesUseOnlyTheirListedDependencies() {
        Map<String, Set<String>> allowed = new HashMap<>();
        ALLOWED.lines()
                .map(line -> line.split(":", -1))
                .forEach(entry -> allowed.put(entry[0], Set.of(entry[1].strip().split(" "))));
        List<String> violations = new ArrayList<>();
        for (JavaClass type : NODE_CLASSES) {
            String from = component(type);
            if (type.getSimpleName().equals("package-info") || from.equals("http") || from.equals("app")) {
                continue;
            }
            assertThat(allowed).as("the package of %s", type.getName()).containsKey(from);
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass();
                if (target.getPackageName().startsWith("io.gramme.")
                        && !List.of(from, "common").contains(component(target))
                        && !allowed.get(from).contains(component(target))) {
                    violations.add(dependency.getDescription());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    /** Returns the package directly below a layer, {@code app}, or the name of another module. */
    private static String component(JavaClass type) {
        String[] path = type.getPackageName().split("\\.");
        if (!path[2].equals("node") || path.length == 3) {
            return path[2];
        }
        return path.length > 4 && LAYERS.contains(path[3]) && !path[3].equals("app") ? path[4] : path[3];
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + "(*).(*)..").should().beFreeOfCycles().check(NODE_CLASSES);
        slices().matching(ROOT + "replication.coordinator.(*)..")
                .should()
                .beFreeOfCycles()
                .check(NODE_CLASSES);
    }

    @Test
    void httpPackagesUseOnlyThoseListedBeforeThem() {
        String http = ROOT + "api.http";
        List<String> order =
                List.of(http + ".exchange", http + ".audit", http + ".data", http + ".stream", http + ".admin", http);
        for (int i = 0; i < order.size() - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(order.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(order.subList(i + 1, order.size()).toArray(new String[0]))
                    .because("a route must be understandable without the server around it")
                    .check(NODE_CLASSES);
        }
    }

    @Test
    void librariesAreUsedOnlyInTheirAdapters() {
        assertConfined("io.vertx..", "..vertx..", ROOT + "base.tls..", HTTP, APP);
        assertConfined("io.netty..", "..vertx..", ROOT + "base.tls..", HTTP, APP);
        assertConfined("org.bouncycastle..", ROOT + "base.tls..");
        assertConfined("org.mapdb..", ROOT + "store.storage.mapdb..");
        assertConfined("com.github.luben..", ROOT + "store.storage.zstd..");
        assertConfined("com.esotericsoftware..", ROOT + "cluster.transport.kryo..");
        assertConfined("com.codahale..", ROOT + "base.metrics.dropwizard..", APP);
        assertConfined("org.HdrHistogram..", ROOT + "base.metrics.dropwizard..");
        assertConfined("org.yaml..", ROOT + "base.config..");
        assertConfined("ch.qos.logback..", ROOT + "base.logging..");
        assertConfined("io.opentelemetry..", ROOT + "base.traces.otlp..");
        assertConfined("com.fasterxml..", HTTP, APP, ROOT + "store.document..", ROOT + "store.terms..");
    }

    private static void assertConfined(String library, String... adapters) {
        noClasses()
                .that()
                .resideOutsideOfPackages(adapters)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library)
                .because("a library that is confined to its adapter can be replaced and simulated")
                .check(NODE_CLASSES);
    }

    @Test
    void filesAndThreadsAreUsedOnlyInRuntimeAdapters() {
        noClasses()
                .that()
                // MapDB's Volume interface has a method that returns a File.
                .resideOutsideOfPackages(RUNTIME, APP, ROOT + "base.config..", ROOT + "store.storage.mapdb..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "java\\.nio\\.file\\.Files|java\\.nio\\.channels\\..*|java\\.io\\.File|java\\.lang\\.Thread")
                .because("files and threads are reached through the ports of the runtime package")
                .check(NODE_CLASSES);
    }

    @Test
    void protocolStateHasNoLocksAndNoConcurrentMaps() {
        noClasses()
                .that()
                .resideOutsideOfPackages(RUNTIME, APP, "..vertx..", "..dropwizard..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("java.util.concurrent.locks..")
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching("java\\.util\\.concurrent\\.Concurrent.*")
                .because("protocol state is confined to its shard's event loop")
                .check(NODE_CLASSES);
    }
}
