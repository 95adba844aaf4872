package io.gramme.docker;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Finds fields that are not in the Kubernetes schema. The client's model keeps them as additional properties instead of
 * rejecting them, and an API server drops them with a warning.
 */
final class Unknown {
    private static final String ASIDE = "additionalProperties";
    private static final ObjectMapper BEANS = new ObjectMapper();

    private final List<String> found = new ArrayList<>();

    private Unknown() {}

    /** Returns the unknown fields, each with its path from the object. */
    static List<String> in(Object object) {
        Unknown unknown = new Unknown();
        unknown.visit("", object);
        return unknown.found;
    }

    private void visit(String path, Object value) {
        if (value instanceof Collection<?> all) {
            int i = 0;
            for (Object each : all) {
                visit(path + "[" + i++ + "]", each);
            }
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> visit(path + "." + key, each));
        } else if (value != null && value.getClass().getName().startsWith("io.fabric8.")) {
            bean(path, value);
        }
    }

    private void bean(String path, Object value) {
        BeanDescription bean = BEANS.getSerializationConfig().introspect(BEANS.constructType(value.getClass()));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            if (property.getAccessor() != null) {
                property.getAccessor().fixAccess(true);
                visit(path + "." + property.getName(), property.getAccessor().getValue(value));
            }
        }
        if (bean.findAnyGetter() != null) {
            bean.findAnyGetter().fixAccess(true);
            if (bean.findAnyGetter().getValue(value) instanceof Map<?, ?> aside) {
                aside.keySet().forEach(name -> found.add(path + "." + name));
            }
        }
    }
}
