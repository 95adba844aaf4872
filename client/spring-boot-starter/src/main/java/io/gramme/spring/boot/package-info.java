/**
 * Spring Boot auto-configuration and the {@code gramme.*} properties. The configuration classes run during context
 * startup; the beans that they create are shared between threads.
 *
 * <p>The same classes run on Spring Boot 3 and 4. They are compiled against Boot 3 and three modules of Boot 4, whose
 * packages do not overlap. A type that only one version has may appear only in a class that is conditional on it.
 */
@NullMarked
package io.gramme.spring.boot;

import org.jspecify.annotations.NullMarked;
