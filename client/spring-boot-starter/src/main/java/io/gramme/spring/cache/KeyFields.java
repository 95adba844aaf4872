package io.gramme.spring.cache;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.objenesis.SpringObjenesis;

/**
 * Finds the fields that the {@code equals} method of an application's key compares. Thread-safe.
 *
 * <p>A record's generated {@code equals} compares every component. Any other {@code equals} is tested: each field in
 * turn is cleared in a copy of the key, and stays cleared if the copy still equals the key. Strings and decimals are
 * normalized in the same way, for methods that ignore letter case, surrounding space or scale. The remaining fields
 * describe an object that equals the key, so two keys with the same description equal each other. The key itself is
 * never modified.
 */
final class KeyFields {
    private static final SpringObjenesis OBJENESIS = new SpringObjenesis();

    private static final ClassValue<Method> EQUALS = new ClassValue<>() {
        @Override
        protected Method computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            return instanceFields(type);
        }
    };

    /** The fields that identify a key, other than those that are {@code null} or zero. */
    record ComparedFields(Class<?> type, List<Part> fields) {}

    /** @param byContent whether the value is an array that is compared by content */
    record Part(String name, Object value, boolean byContent) {}

    private final Object key;
    private final Class<?> type;
    private final List<Field> fields;
    private final @Nullable Object[] values;

    private KeyFields(Object key, Class<?> type) throws IllegalAccessException {
        this.key = key;
        this.type = type;
        this.fields = FIELDS.get(type);
        this.values = new Object[fields.size()];
        for (int index = 0; index < values.length; index++) {
            values[index] = fields.get(index).get(key);
        }
    }

    /** Returns the class that declares the {@code equals} method of a type. */
    static Class<?> classDeclaringEquals(Class<?> type) {
        return EQUALS.get(type).getDeclaringClass();
    }

    /** @param failureFactory creates the exception to throw, from the reason why the key is unsuitable */
    static ComparedFields of(Object key, Function<String, RuntimeException> failureFactory) {
        Class<?> type = key.getClass();
        Class<?> owner = classDeclaringEquals(type);
        try {
            KeyFields keyFields = new KeyFields(key, type);
            if (type.isRecord() && Modifier.isFinal(EQUALS.get(type).getModifiers())) {
                return keyFields.comparedFields(false);
            }
            // An instance of a subclass may equal an instance of the class that declares equals().
            if (owner != type && !Modifier.isAbstract(owner.getModifiers())) {
                KeyFields inherited = new KeyFields(key, owner);
                keyFields = inherited.copyEqualsKey() ? inherited : keyFields;
            }
            if (!keyFields.copyEqualsKey()) {
                throw failureFactory.apply("it does not equal a copy of itself");
            }
            keyFields.simplify();
            return keyFields.comparedFields(true);
        } catch (IllegalAccessException e) {
            throw failureFactory.apply("its fields are not open to reflection");
        }
    }

    private void simplify() {
        for (int index = 0; index < values.length; index++) {
            Object value = values[index];
            Object defaultValue = defaultValue(index);
            if (value == null || value.equals(defaultValue) || tryReplace(index, defaultValue)) {
                continue;
            }
            if (value instanceof String text) {
                String stripped = tryReplace(index, text.strip()) ? text.strip() : text;
                if (!tryReplace(index, stripped.toUpperCase(Locale.ROOT).toLowerCase(Locale.ROOT))) {
                    tryReplace(index, stripped.toLowerCase(Locale.ROOT));
                }
            } else if (value instanceof BigDecimal number) {
                tryReplace(index, number.stripTrailingZeros());
            }
        }
    }

    private ComparedFields comparedFields(boolean customEquals) {
        List<Part> parts = new ArrayList<>();
        for (int index = 0; index < values.length; index++) {
            Object value = values[index];
            if (value != null && !value.equals(defaultValue(index))) {
                boolean byContent = customEquals && value.getClass().isArray() && tryReplace(index, copyOfArray(value));
                Field field = fields.get(index);
                // A subclass may declare a field of the same name.
                String prefix = field.getDeclaringClass() == type
                        ? ""
                        : field.getDeclaringClass().getName() + ".";
                parts.add(new Part(prefix + field.getName(), value, byContent));
            }
        }
        return new ComparedFields(type, parts);
    }

    /** Replaces the value of a field if the result still equals the key. */
    private boolean tryReplace(int index, @Nullable Object value) {
        Object before = values[index];
        values[index] = value;
        if (Objects.equals(before, value) || copyEqualsKey()) {
            return true;
        }
        values[index] = before;
        return false;
    }

    /** Creates a new copy each time, because {@code equals} may initialize fields lazily. */
    private boolean copyEqualsKey() {
        try {
            Object copy = type.isRecord() ? newRecord() : newObject();
            return key.equals(copy) && copy.equals(key);
        } catch (ReflectiveOperationException | RuntimeException | AssertionError e) {
            // The constructor or equals() needs the original value.
            return false;
        }
    }

    private Object newRecord() throws ReflectiveOperationException {
        Constructor<?> canonical =
                type.getDeclaredConstructor(fields.stream().map(Field::getType).toArray(Class<?>[]::new));
        canonical.setAccessible(true);
        return canonical.newInstance(values);
    }

    private Object newObject() throws IllegalAccessException {
        Object copy = OBJENESIS.newInstance(type);
        for (int index = 0; index < values.length; index++) {
            fields.get(index).set(copy, values[index]);
        }
        return copy;
    }

    /** Returns the default value of a field's type. */
    private @Nullable Object defaultValue(int index) {
        Class<?> declared = fields.get(index).getType();
        return declared.isPrimitive() ? Array.get(Array.newInstance(declared, 1), 0) : null;
    }

    private static Object copyOfArray(Object array) {
        int length = Array.getLength(array);
        Object copy = Array.newInstance(array.getClass().getComponentType(), length);
        System.arraycopy(array, 0, copy, 0, length);
        return copy;
    }

    /** Lists the fields in an order that is the same in every JVM: that of a record's components, or by name. */
    private static List<Field> instanceFields(Class<?> type) {
        List<String> components = type.isRecord()
                ? Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList()
                : List.of();
        List<Field> fields = new ArrayList<>();
        for (Class<?> current = type; current != null; current = current.getSuperclass()) {
            Arrays.stream(current.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .sorted(Comparator.comparingInt((Field field) -> components.indexOf(field.getName()))
                            .thenComparing(Field::getName))
                    .forEach(fields::add);
        }
        // Reading a field that stays inaccessible fails, and the key is then refused.
        fields.forEach(Field::trySetAccessible);
        return List.copyOf(fields);
    }
}
