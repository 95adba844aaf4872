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
                V merged = resolver.resolve(List.of(a, b));
                require("commutativity", resolver.resolve(List.of(b, a)), merged, List.of(a, b));
                require("absorption", resolver.resolve(List.of(merged, a)), merged, List.of(a, b));
                for (V c : samples) {
                    checkTriple(resolver, merged, List.of(a, b, c));
                }
            }
        }
    }

    private static <V> void checkTriple(Resolver<V> resolver, V mergedFirstTwo, List<V> triple) {
        V merged = resolver.resolve(triple);
        require("associativity", resolver.resolve(List.of(mergedFirstTwo, triple.get(2))), merged, triple);
        List<V> rotated = new ArrayList<>(triple.subList(1, 3));
        rotated.add(triple.get(0));
        require("commutativity", resolver.resolve(rotated), merged, triple);
    }

    private static void require(String law, Object actual, Object expected, List<?> values) {
        if (!Objects.equals(actual, expected)) {
            throw new AssertionError(
                    "resolver breaks " + law + " on " + values + ": " + actual + " is not " + expected);
        }
    }
}
