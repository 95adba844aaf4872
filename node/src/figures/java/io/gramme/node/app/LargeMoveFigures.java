package io.gramme.node.app;

import java.io.IOException;
import java.time.Duration;

/** {@code ./chaos/run large-moves [NODES]}: prints the traffic of ring changes in a cluster with one slow member. */
public final class LargeMoveFigures {
    private LargeMoveFigures() {}

    public static void main(String[] arguments) throws IOException {
        SlowMemberFixture fixture =
                new SlowMemberFixture(arguments.length > 0 ? Integer.parseInt(arguments[0]) : 100, 256);
        System.out.println("no move:     " + fixture.measureIdle(Duration.ofSeconds(20)));
        System.out.println("join:        " + fixture.measureJoin());
        System.out.println("replacement: " + fixture.replace());
        System.out.println("stalled:     " + fixture.measureStalledJoin(Duration.ofSeconds(120)));
    }
}
