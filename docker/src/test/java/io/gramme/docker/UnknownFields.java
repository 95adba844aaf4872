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
final class UnknownFields {
    private static final String ADDITIONAL_PROPERTIES = "additionalProperties";
    private static final ObjectMapper MAPPER = new ObjectMapper();

    private final List<String> paths = new ArrayList<>();

    private UnknownFields() {}

    /** Returns the unknown fields, each with its path from the object. */
    static List<String> in(Object object) {
        UnknownFields finder = new UnknownFields();
        finder.visit("", object);
        return finder.paths;
    }

    private void visit(String path, Object value) {
        if (value instanceof Collection<?> collection) {
            int i = 0;
            for (Object element : collection) {
                visit(path + "[" + i++ + "]", element);
            }
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, element) -> visit(path + "." + key, element));
        } else if (value != null && value.getClass().getName().startsWith("io.fabric8.")) {
            visitBean(path, value);
        }
    }

    private void visitBean(String path, Object value) {
        BeanDescription bean = MAPPER.getSerializationConfig().introspect(MAPPER.constructType(value.getClass()));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            if (property.getAccessor() != null) {
                property.getAccessor().fixAccess(true);
                visit(path + "." + property.getName(), property.getAccessor().getValue(value));
            }
        }
        if (bean.findAnyGetter() != null) {
            bean.findAnyGetter().fixAccess(true);
            if (bean.findAnyGetter().getValue(value) instanceof Map<?, ?> additional) {
                additional.keySet().forEach(name -> paths.add(path + "." + name));
            }
        }
    }
}
