package io.gramme.spring.boot;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.env.ConfigTreePropertySource;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.ReflectionUtils;

/**
 * Finds {@code gramme.*} properties that nothing reads, and cache names that Spring Boot would alter.
 *
 * <p>Messages never contain a value, because the misspelled property may be the access token.
 */
final class PropertyNames {
    private static final String PREFIX = "gramme";
    private static final String IGNORE_UNKNOWN = "gramme.ignore-unknown-properties";
    private static final Pattern PROPERTY_REFERENCE = Pattern.compile("(?<![\\w.])gramme(\\.[\\w-]+)+");
    /** A cache's TTL, with the cache's name not in brackets. */
    private static final Pattern CACHE_TTL =
            Pattern.compile("(?i)gramme\\.cache\\.caches\\.([^\\[].*)\\.time[-_]?to[-_]?live");

    private final ConfigurableListableBeanFactory beans;
    private final ConfigurableEnvironment environment;

    PropertyNames(ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    List<String> problems() {
        boolean ignoreUnknown = new Settings(environment).isOn(IGNORE_UNKNOWN);
        List<String> problems = new ArrayList<>();
        for (EnumerablePropertySource<?> source : sources()) {
            for (String rawName : source.getPropertyNames()) {
                if (!rawName.toLowerCase(Locale.ROOT).startsWith(PREFIX + ".")) {
                    continue;
                }
                Matcher cacheTtl = CACHE_TTL.matcher(rawName);
                if (cacheTtl.matches() && !cacheTtl.group(1).matches("\\w[\\w-]*")) {
                    problems.add(rawName + " does not apply to the cache " + cacheTtl.group(1)
                            + ", because Spring Boot removes special characters from names: use brackets, as in \"["
                            + cacheTtl.group(1) + "]\" in YAML or gramme.cache.caches[" + cacheTtl.group(1)
                            + "].time-to-live");
                } else if (!ignoreUnknown) {
                    unknownPropertyProblem(source, rawName).ifPresent(problems::add);
                }
            }
        }
        return problems;
    }

    /**
     * Returns the sources that were written for the application. Environment variables, system properties and mounted
     * directories also contain names for other purposes, such as GRAMME_DIR or the GRAMME_PORT of Kubernetes.
     */
    private List<EnumerablePropertySource<?>> sources() {
        List<EnumerablePropertySource<?>> sources = new ArrayList<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> enumerable
                    && !(source instanceof SystemEnvironmentPropertySource)
                    && !(source instanceof ConfigTreePropertySource)
                    && !source.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME)) {
                sources.add(enumerable);
            }
        }
        return sources;
    }

    private Optional<String> unknownPropertyProblem(PropertySource<?> source, String written) {
        ConfigurationPropertyName name = parseName(written);
        return alternatives(name, 1, GrammeProperties.class)
                .filter(valid -> !name.equals(parseName(IGNORE_UNKNOWN)))
                // An empty section of a YAML file is a property with an empty value.
                .filter(valid -> !String.valueOf(source.getProperty(written)).isEmpty())
                .filter(valid -> !isReadByApplication(name))
                .map(valid -> written + " is not a known property: " + valid + ". If the application reads it, set "
                        + IGNORE_UNKNOWN + " to true");
    }

    /** Follows a name through a record of properties. Returns the valid names at the point where it leaves them. */
    private static Optional<String> alternatives(ConfigurationPropertyName name, int index, Class<?> section) {
        int remaining = name.getNumberOfElements() - index;
        for (RecordComponent component : components(section)) {
            if (remaining <= 0 || !component.getName().equalsIgnoreCase(name.getElement(index, Form.UNIFORM))) {
                continue;
            }
            if (component.getType().isRecord()) {
                return alternatives(name, index + 1, component.getType());
            }
            if (component.getName().equals("caches")) {
                return remaining == 1
                        ? Optional.of("use gramme.cache.caches.NAME.time-to-live")
                        : alternatives(name, index + 2, GrammeProperties.One.class);
            }
            if (remaining == 1
                    || (remaining == 2 && component.getType() == List.class && name.isNumericIndex(index + 1))) {
                return Optional.empty();
            }
        }
        List<String> validNames = components(section).stream()
                .map(component -> DataObjectPropertyName.toDashedForm(component.getName()))
                .toList();
        return Optional.of("under " + name.chop(index) + ", use " + String.join(", ", validNames));
    }

    private static List<RecordComponent> components(Class<?> section) {
        List<RecordComponent> components = new ArrayList<>(List.of(section.getRecordComponents()));
        if (section == GrammeProperties.class) {
            components.addAll(List.of(GrammeRegionProperties.class.getRecordComponents()));
            components.addAll(List.of(GrammeClusterProperties.class.getRecordComponents()));
        }
        return components;
    }

    /** Returns whether a placeholder, an annotation or the application's own properties class refers to the name. */
    private boolean isReadByApplication(ConfigurationPropertyName name) {
        List<Class<?>> classes = BeanClasses.of(beans);
        Stream<String> values = sources().stream()
                .flatMap(source -> Arrays.stream(source.getPropertyNames()).map(source::getProperty))
                .map(String::valueOf)
                .filter(value -> value.contains("${"));
        Stream<String> annotations =
                classes.stream().flatMap(BeanClasses::annotations).map(Object::toString);
        Stream<String> referenced = Stream.concat(values, annotations)
                .flatMap(text -> PROPERTY_REFERENCE.matcher(text).results())
                .map(MatchResult::group);
        return Stream.concat(referenced, classes.stream().flatMap(PropertyNames::boundFields))
                .map(PropertyNames::parseName)
                .anyMatch(read -> read.equals(name) || read.isAncestorOf(name));
    }

    /** Returns the properties of a class that shares the starter's prefix. */
    private static Stream<String> boundFields(Class<?> type) {
        ConfigurationProperties annotation =
                AnnotatedElementUtils.findMergedAnnotation(type, ConfigurationProperties.class);
        List<String> names = new ArrayList<>();
        if (annotation != null && annotation.prefix().equals(PREFIX)) {
            ReflectionUtils.doWithFields(type, field -> names.add(PREFIX + "." + field.getName()));
        }
        return names.stream();
    }

    private static ConfigurationPropertyName parseName(String written) {
        return ConfigurationPropertyName.adapt(written, '.');
    }
}
