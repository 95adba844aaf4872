package io.gramme.spring.boot;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Inspects the classes of an application's beans without creating them. Used only to confirm a suspected problem. */
final class BeanClasses {
    private BeanClasses() {}

    /** Returns the classes of all beans except the starter's own. */
    static List<Class<?>> of(ConfigurableListableBeanFactory beans) {
        return Arrays.stream(beans.getBeanDefinitionNames())
                .filter(name -> !beans.getBeanDefinition(name).isAbstract())
                .<Class<?>>map(name -> beans.getType(name, false))
                .filter(Objects::nonNull)
                .<Class<?>>map(ClassUtils::getUserClass)
                .filter(type -> type != GrammeProperties.class)
                .distinct()
                .toList();
    }

    /** Returns the annotations of a class and of its fields, constructors, methods and parameters. */
    static Stream<Annotation> annotations(Class<?> type) {
        List<AnnotatedElement> elements = new ArrayList<>(List.of(type));
        try {
            ReflectionUtils.doWithFields(type, elements::add);
            List<Executable> executables = new ArrayList<>(List.of(type.getDeclaredConstructors()));
            executables.addAll(List.of(ReflectionUtils.getAllDeclaredMethods(type)));
            for (Executable executable : executables) {
                elements.add(executable);
                elements.addAll(List.of(executable.getParameters()));
            }
        } catch (IllegalStateException | LinkageError e) {
            // A library's class can refer to an optional dependency that is absent.
            return Stream.empty();
        }
        return elements.stream().flatMap(element -> Arrays.stream(element.getAnnotations()));
    }
}
