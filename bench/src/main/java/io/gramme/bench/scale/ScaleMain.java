package io.gramme.bench.scale;

import io.gramme.testkit.measure.CommandOptions;
import java.util.List;

/** The command {@code bench/run scale}. */
public final class ScaleMain {
    private static final List<Scene> SCENES = List.of(
            new Scene("overwrites", "keys=400000 value-bytes=1000 seconds=600 max-mb=15000", DiskScenes::overwrites),
            new Scene("expiry", "keys=100000 value-bytes=10000 ttl=90 seconds=600", DiskScenes::expiry),
            new Scene("rebuild", "keys=10000000 value-bytes=100 heap-mb=256 max-seconds=1200", RebuildScene::run),
            new Scene(
                    "uncached",
                    "keys=2000000 value-bytes=1000 delay-micros=1000 rate=500 warm=30 rounds=3 seconds=15",
                    UncachedScene::run),
            new Scene(
                    "replace",
                    "keys=5000000 value-bytes=1000 rate=1000 warm=60 seconds=30 max-seconds=300",
                    ReplaceScene::run),
            new Scene("keys", "keys=10000000 value-bytes=100 warm=45 rounds=5 seconds=15", SpeedScenes::keys),
            new Scene(
                    "requests",
                    "keys=50000 value-bytes=1000 rate=2500 warm=120 rounds=3 seconds=25",
                    SpeedScenes::requests),
            new Scene("lists", "keys=1000000 few=1000 value-bytes=100 warm=60 rounds=10 seconds=1", ListsScene::run),
            new Scene(
                    "ranges",
                    "keys=1000000 deleted=200000 value-bytes=100 warm=60 rounds=8 seconds=1",
                    RangesScene::run),
            new Scene("latest", "keys=1000 items=200 value-bytes=100 warm=100 rounds=6 seconds=8", LatestScene::run),
            new Scene("strong", StrongScene.DEFAULTS, StrongScene::run),
            new Scene("documents", DocumentsScene.DEFAULTS, DocumentsScene::run),
            new Scene("feed", FeedScene.DEFAULTS, FeedScene::run),
            new Scene("regions", RegionsScene.DEFAULTS, RegionsScene::run));

    private ScaleMain() {}

    private interface Body {
        void run(Run run) throws Exception;
    }

    private record Scene(String name, String defaults, Body body) {}

    public static void main(String[] arguments) {
        Scene scene = SCENES.stream()
                .filter(one -> arguments.length > 0 && one.name.equals(arguments[0]))
                .findFirst()
                .orElse(null);
        if (scene == null) {
            if (arguments.length > 0) {
                System.err.println("unknown scene '" + arguments[0] + "'");
            }
            System.err.println(
                    "usage: bench/run scale SCENE [--build DIR] [--beside DIR] [--shards N] [--jvm FLAGS] ...");
            SCENES.forEach(
                    one -> System.err.printf("  %-11s %s%n", one.name, new CommandOptions(one.defaults, List.of())));
            System.exit(2);
        }
        System.exit(play(scene, List.of(arguments).subList(1, arguments.length)));
    }

    private static int play(Scene scene, List<String> arguments) {
        try (Run run = new Run(new CommandOptions(scene.defaults + " shards=1 jvm= build= beside=", arguments))) {
            scene.body.run(run);
            return 0;
        } catch (IllegalArgumentException invalid) {
            System.err.println(invalid.getMessage());
            return 2;
        } catch (Exception | AssertionError failure) {
            failure.printStackTrace();
            return 1;
        }
    }
}
