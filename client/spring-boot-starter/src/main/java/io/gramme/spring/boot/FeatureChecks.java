package io.gramme.spring.boot;

import java.lang.annotation.Annotation;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * Decides whether caches and sessions are requested, and finds out why a requested one is missing. Auto-configuration
 * backs off silently, which would leave each instance of an application with caches and sessions of its own.
 *
 * <p>Inspects bean definitions without creating beans. Optional classes are referred to by name.
 */
final class FeatureChecks {
    private static final Logger LOG = LoggerFactory.getLogger(FeatureChecks.class);
    private static final String CACHES_ENABLED = "gramme.cache.enabled";
    private static final String SESSIONS_ENABLED = "gramme.session.enabled";
    private static final String CACHE_TYPE = "spring.cache.type";
    private static final String CACHE_CONFIGURATION = "io.gramme.spring.boot.GrammeCacheAutoConfiguration";
    private static final String SESSION_CONFIGURATION = "io.gramme.spring.boot.GrammeSessionAutoConfiguration";
    private static final String SESSION_REPOSITORY = "org.springframework.session.SessionRepository";

    private final ConfigurableListableBeanFactory beans;
    private final Settings settings;

    FeatureChecks(ConfigurableListableBeanFactory beans, Settings settings) {
        this.beans = beans;
        this.settings = settings;
    }

    /** Matches if caches are enabled, unless {@code spring.cache.type} selects another provider. */
    static final class CachesRequested implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            Settings settings = new Settings(context.getEnvironment());
            return settings.isOn(CACHES_ENABLED) && settings.text(CACHE_TYPE).isEmpty();
        }
    }

    /** Matches if sessions are enabled. */
    static final class SessionsRequested implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return new Settings(context.getEnvironment()).isOn(SESSIONS_ENABLED);
        }
    }

    /** Only warns, because a profile that is not active may be the one that enables the feature. */
    void warnAboutUnusedSections() {
        for (String enabledProperty : List.of(CACHES_ENABLED, SESSIONS_ENABLED)) {
            String section = enabledProperty.substring(0, enabledProperty.lastIndexOf('.'));
            if (settings.text(enabledProperty).isEmpty() && settings.hasPropertiesUnder(section)) {
                LOG.warn(
                        "The {}.* properties have no effect: set {} to true, or to false if that is intended",
                        section,
                        enabledProperty);
            }
        }
    }

    Optional<String> cacheProblem() {
        if (!settings.isOn(CACHES_ENABLED) || isExcluded(CACHE_CONFIGURATION)) {
            return Optional.empty();
        }
        if (!settings.text(CACHE_TYPE).isEmpty()) {
            return cacheTypeProblem();
        }
        if (beanNames(CACHE_CONFIGURATION).isEmpty()
                && beanNames("io.gramme.spring.cache.GrammeCacheManager").isEmpty()) {
            List<String> cacheManagers = beanNames(CacheManager.class.getName());
            if (!cacheManagers.isEmpty() || beans.containsBean("cacheResolver")) {
                return problem(
                        CACHES_ENABLED,
                        "the bean '" + (cacheManagers.isEmpty() ? "cacheResolver" : cacheManagers.get(0))
                                + "' provides the caches",
                        "remove that bean");
            }
        }
        if (!beanNames(CacheAspectSupport.class.getName()).isEmpty()) {
            return Optional.empty();
        }
        // An application that only calls the CacheManager does not need @EnableCaching.
        return BeanClasses.of(beans).stream()
                .filter(type -> BeanClasses.annotations(type).anyMatch(FeatureChecks::isCacheOperation))
                .findFirst()
                .flatMap(type -> problem(
                        CACHES_ENABLED,
                        "Spring ignores the cache annotations of " + type.getName(),
                        "add @EnableCaching to a configuration class"));
    }

    private Optional<String> cacheTypeProblem() {
        String typeSetting = CACHE_TYPE + " is " + settings.text(CACHE_TYPE);
        if (!isPresent("org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration")
                && !isPresent("org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration")
                && beanNames(CacheManager.class.getName()).isEmpty()) {
            return Optional.of(typeSetting + ", but the dependency org.springframework.boot:spring-boot-starter-cache"
                    + " is missing: add it, or remove " + CACHE_TYPE + " to store the caches in Gramme");
        }
        LOG.info("Caches are not stored in Gramme, because {}", typeSetting);
        return Optional.empty();
    }

    private static boolean isCacheOperation(Annotation annotation) {
        return annotation instanceof Cacheable
                || annotation instanceof CachePut
                || annotation instanceof CacheEvict
                || annotation instanceof Caching;
    }

    Optional<String> sessionProblem(ApplicationContext context) {
        if (!settings.isOn(SESSIONS_ENABLED) || isExcluded(SESSION_CONFIGURATION)) {
            return Optional.empty();
        }
        if (isInstance(context, "org.springframework.boot.web.reactive.context.ReactiveWebApplicationContext")
                || isInstance(context, "org.springframework.boot.web.context.reactive.ReactiveWebApplicationContext")) {
            return problem(
                    SESSIONS_ENABLED,
                    "this is a WebFlux application, and Gramme stores only servlet sessions",
                    "use Spring MVC");
        }
        if (!isInstance(context, "org.springframework.web.context.WebApplicationContext")) {
            // A test or batch job that shares the settings of a web application has no sessions to lose.
            return Optional.empty();
        }
        boolean isBoot3 = isPresent("org.springframework.boot.autoconfigure.session.SessionAutoConfiguration");
        // Without this module, Boot 4 would ignore the cookie settings, including secure and same-site.
        if (!isBoot3 && !isPresent("org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")) {
            return missingDependency("org.springframework.boot:spring-boot-session");
        }
        if (!isPresent(SESSION_REPOSITORY)) {
            return missingDependency("org.springframework.session:spring-session-core");
        }
        return beanNames(SESSION_CONFIGURATION).isEmpty() ? customRepositoryProblem() : Optional.empty();
    }

    private static Optional<String> missingDependency(String dependency) {
        return problem(SESSIONS_ENABLED, "the dependency " + dependency + " is missing", "add it");
    }

    private Optional<String> customRepositoryProblem() {
        List<String> repositories = beanNames(SESSION_REPOSITORY);
        if (repositories.isEmpty()) {
            return Optional.empty();
        }
        String bean = "the bean '" + repositories.get(0) + "'";
        if (beanNames("io.gramme.spring.session.GrammeSessionRepository").isEmpty()) {
            return problem(SESSIONS_ENABLED, bean + " stores the sessions", "remove that bean");
        }
        if (beanNames("org.springframework.session.web.http.SessionRepositoryFilter")
                .isEmpty()) {
            return problem(
                    SESSIONS_ENABLED,
                    "no filter uses " + bean,
                    "add @EnableSpringHttpSession to a configuration class");
        }
        return Optional.empty();
    }

    private static Optional<String> problem(String name, String reason, String remedy) {
        return Optional.of(name + " is true, but " + reason + ": " + remedy + ", or set " + name + " to false");
    }

    private boolean isExcluded(String configuration) {
        return ConditionEvaluationReport.get(beans).getExclusions().contains(configuration);
    }

    private boolean isPresent(String type) {
        return ClassUtils.isPresent(type, beans.getBeanClassLoader());
    }

    private Class<?> resolve(String type) {
        return ClassUtils.resolveClassName(type, beans.getBeanClassLoader());
    }

    private boolean isInstance(Object object, String type) {
        return isPresent(type) && resolve(type).isInstance(object);
    }

    /** Returns the names of the beans of a type, including those of parent contexts. */
    private List<String> beanNames(String type) {
        return List.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, resolve(type), true, false));
    }
}
