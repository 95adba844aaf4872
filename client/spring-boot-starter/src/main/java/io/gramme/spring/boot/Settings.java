package io.gramme.spring.boot;

import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;

/** Reads what binding to {@link GrammeProperties} discards: how a value was written, and where. */
record Settings(Environment environment) {
    /** Returns the value as written, with placeholders resolved, or an empty string if it is not set. */
    String text(String name) {
        return Binder.get(environment).bind(name, String.class).orElse("").strip();
    }

    /** Returns a switch, which is off by default. Unlike {@code @ConditionalOnProperty}, reads "no" and "0" as off. */
    boolean isOn(String name) {
        return Binder.get(environment).bind(name, Boolean.class).orElse(false);
    }

    GrammeRegionProperties regions() {
        return Binder.get(environment).bindOrCreate("gramme", GrammeRegionProperties.class);
    }

    GrammeClusterProperties cluster() {
        return Binder.get(environment).bindOrCreate("gramme", GrammeClusterProperties.class);
    }

    boolean hasPropertiesUnder(String prefix) {
        ConfigurationPropertyName section = ConfigurationPropertyName.of(prefix);
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.containsDescendantOf(section) == ConfigurationPropertyState.PRESENT) {
                return true;
            }
        }
        return false;
    }

    /** Returns the property source, such as a file, that determines the value or list of values. */
    @Nullable
    Object propertySource(String name) {
        ConfigurationPropertyName scalarName = ConfigurationPropertyName.of(name);
        ConfigurationPropertyName firstElement = scalarName.append("[0]");
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getConfigurationProperty(scalarName) != null
                    || source.getConfigurationProperty(firstElement) != null) {
                return source.getUnderlyingSource();
            }
        }
        return null;
    }

    /** Returns the durations of a section by their full names, including those inside maps. */
    Map<String, Duration> durations(String prefix, Class<?> section) {
        Map<String, Duration> durations = new LinkedHashMap<>();
        Binder.get(environment).bind(prefix, Bindable.of(section), new BindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
                if (result instanceof Duration duration) {
                    durations.put(name.toString(), duration);
                }
                return result;
            }
        });
        return durations;
    }

    /** Returns the value if it is a positive number without a unit, which Spring Boot reads as milliseconds. */
    Optional<String> numberWithoutUnit(String name) {
        return Optional.of(text(name)).filter(text -> text.matches("\\+?0*[1-9][0-9]*"));
    }

    static String missingUnitMessage(String name, String number) {
        return name + " is " + number + ", which has no unit: write " + number + "s for seconds or " + number
                + "ms for milliseconds";
    }

    /** Refuses a bucket name with which every request would fail. */
    static void requireBucket(String name, String bucket) {
        int bytes = bucket.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > Key.MAX_BUCKET_BYTES) {
            throw new InvalidSettingsException(name + " results in the bucket name \"" + bucket + "\", which has "
                    + bytes + " bytes: use a name of 1 to " + Key.MAX_BUCKET_BYTES + " bytes");
        }
    }
}
