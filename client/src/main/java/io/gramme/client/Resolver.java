package io.gramme.client;

import java.util.List;
import java.util.function.BinaryOperator;

/**
 * Merges the siblings (concurrent values) of a key into one value.
 *
 * <p>The result must not depend on the order of the siblings, and resolving a result again together with its inputs
 * must not change it. Use {@link ResolverLaws} to test this. Implementations must be thread-safe, because the callers
 * of synchronous requests and the callback executor invoke them concurrently.
 */
@FunctionalInterface
public interface Resolver<V> {
    /**
     * Merges siblings into one value.
     *
     * @param siblings two or more values
     */
    V resolve(List<V> siblings);

    /** Returns a resolver based on a binary merge function, which must be commutative, associative and idempotent. */
    static <V> Resolver<V> merging(BinaryOperator<V> merge) {
        return siblings -> {
            V merged = siblings.get(0);
            for (V sibling : siblings.subList(1, siblings.size())) {
                merged = merge.apply(merged, sibling);
            }
            return merged;
        };
    }
}
