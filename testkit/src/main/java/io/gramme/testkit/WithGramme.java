package io.gramme.testkit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Provides a running cluster to a test class, whose methods can take a {@link RealCluster} or a
 * {@link io.gramme.client.GrammeClient} parameter. Classes that request the same number of nodes share a cluster; see
 * {@link GrammeExtension}.
 *
 * <pre>{@code
 * @WithGramme
 * class CartTest {
 *     @Test
 *     void survivesTheDeathOfANode(RealCluster cluster, GrammeClient gramme) {
 *         cluster.node(2).kill();
 *         ...
 *     }
 * }
 * }</pre>
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(GrammeExtension.class)
public @interface WithGramme {
    /** The number of nodes. */
    int nodes() default 3;
}
