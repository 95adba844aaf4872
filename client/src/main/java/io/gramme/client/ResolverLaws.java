package io.gramme.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Tests that a {@link Resolver} meets its contract on sample values, which are compared with {@code equals}. */
public final class ResolverLaws {
    private ResolverLaws() {}

    /**
     * Checks commutativity, associativity, idempotence and absorption over all pairs and triples of the samples.
     *
     * @param samples a few distinct values; the cost is cubic in their number
     * @throws AssertionError if a law is violated; the message names the law and the values
     */
    public static <V> void check(Resolver<V> resolver, List<V> samples) {
        for (V a : samples) {
            require("idempotence", resolver.resolve(List.of(a, a)), a, List.of(a));
            for (V b : samples) {
                V both = resolver.resolve(List.of(a, b));
                require("commutativity", resolver.resolve(List.of(b, a)), both, List.of(a, b));
                require("absorption", resolver.resolve(List.of(both, a)), both, List.of(a, b));
                for (V c : samples) {
                    checkThree(resolver, both, List.of(a, b, c));
                }
            }
        }
    }

    private static <V> void checkThree(Resolver<V> resolver, V firstTwo, List<V> three) {
        V all = resolver.resolve(three);
        require("associativity", resolver.resolve(List.of(firstTwo, three.get(2))), all, three);
        List<V> rotated = new ArrayList<>(three.subList(1, 3));
        rotated.add(three.get(0));
        require("commutativity", resolver.resolve(rotated), all, three);
    }

    private static void require(String law, Object actual, Object expected, List<?> values) {
        if (!Objects.equals(actual, expected)) {
            throw new AssertionError(
                    "resolver breaks " + law + " on " + values + ": " + actual + " is not " + expected);
        }
    }
}
