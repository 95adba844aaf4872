/**
 * Spring Boot auto-configuration and the {@code gramme.*} properties. The configuration classes run during context
 * startup; the beans that they create are shared between threads.
 */
@NullMarked
package io.gramme.spring.boot;

import org.jspecify.annotations.NullMarked;
