package io.gramme.chaos.checks;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Finds JUnit's tests by parsing the sources, because no class path has the tests of all modules. */
final class JavaTests {
    private static final Set<String> TEST_ANNOTATIONS =
            Set.of("Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate", "ArchTest");

    /** An annotation's simple name, and its arguments as source text. */
    record Annotation(String name, String arguments) {}

    /**
     * One test.
     *
     * @param topClass the top-level class, by whose name Maven selects tests
     * @param isDiscovered false if JUnit ignores the test, for example in a nested class without {@code @Nested}
     * @param annotations those of the test and of its enclosing classes
     */
    record Found(String path, String topClass, String name, boolean isDiscovered, List<Annotation> annotations) {
        private Found member(CharSequence memberName, ModifiersTree modifiers, boolean isVisible) {
            List<Annotation> all = Stream.concat(annotations.stream(), annotationsOf(modifiers).stream())
                    .toList();
            return new Found(path, topClass, memberName.toString(), isDiscovered && isVisible, all);
        }
    }

    private JavaTests() {}

    static List<Found> in(Map<String, String> files) {
        List<JavaFileObject> sources = new ArrayList<>();
        files.forEach((path, text) -> {
            if (path.endsWith(".java") && text.contains(".junit.")) {
                sources.add(source(path, text));
            }
        });
        List<Found> tests = new ArrayList<>();
        for (CompilationUnitTree unit : sources.isEmpty() ? List.<CompilationUnitTree>of() : parse(sources)) {
            String path = unit.getSourceFile().toUri().getPath().substring(1);
            for (Tree declaration : unit.getTypeDecls()) {
                if (declaration instanceof ClassTree type) {
                    String name = type.getSimpleName().toString();
                    collectMembers(type, enter(type, new Found(path, name, name, true, List.of()), true), tests);
                }
            }
        }
        return tests;
    }

    private static Found enter(ClassTree type, Found parent, boolean isTopLevel) {
        Set<Modifier> flags = type.getModifiers().getFlags();
        boolean isNested = has(type.getModifiers(), Set.of("Nested")) && !flags.contains(Modifier.STATIC);
        boolean isConcrete = type.getKind() == Tree.Kind.CLASS && !flags.contains(Modifier.ABSTRACT);
        return parent.member(type.getSimpleName(), type.getModifiers(), isConcrete && (isTopLevel || isNested));
    }

    private static void collectMembers(ClassTree type, Found owner, List<Found> tests) {
        for (Tree member : type.getMembers()) {
            if (member instanceof ClassTree nested) {
                List<ClassTree> subclasses = subclassesIn(type, nested);
                if (subclasses.isEmpty()) {
                    collectMembers(nested, enter(nested, owner, false), tests);
                }
                for (ClassTree subclass : subclasses) {
                    collectMembers(nested, enter(subclass, owner, false), tests);
                }
            } else if (member instanceof MethodTree method && has(method.getModifiers(), TEST_ANNOTATIONS)) {
                Set<Modifier> modifiers = method.getModifiers().getFlags();
                boolean isVisible = has(method.getModifiers(), Set.of("ArchTest"))
                        || !(modifiers.contains(Modifier.PRIVATE) || modifiers.contains(Modifier.STATIC));
                tests.add(owner.member(method.getName(), method.getModifiers(), isVisible));
            } else if (member instanceof VariableTree rule && has(rule.getModifiers(), TEST_ANNOTATIONS)) {
                tests.add(owner.member(rule.getName(), rule.getModifiers(), true));
            }
        }
    }

    /** The tests of a contract run in the nested classes that extend it. */
    private static List<ClassTree> subclassesIn(ClassTree outer, ClassTree contract) {
        return outer.getMembers().stream()
                .filter(ClassTree.class::isInstance)
                .map(ClassTree.class::cast)
                .filter(type -> contract.getSimpleName().contentEquals(String.valueOf(type.getExtendsClause())))
                .toList();
    }

    private static boolean has(ModifiersTree modifiers, Set<String> names) {
        return annotationsOf(modifiers).stream().map(Annotation::name).anyMatch(names::contains);
    }

    private static List<Annotation> annotationsOf(ModifiersTree modifiers) {
        List<Annotation> annotations = new ArrayList<>();
        for (AnnotationTree annotation : modifiers.getAnnotations()) {
            String type = annotation.getAnnotationType().toString();
            annotations.add(new Annotation(
                    type.substring(type.lastIndexOf('.') + 1),
                    annotation.getArguments().toString()));
        }
        return annotations;
    }

    private static Iterable<? extends CompilationUnitTree> parse(List<JavaFileObject> sources) {
        try {
            return ((JavacTask) ToolProvider.getSystemJavaCompiler()
                            .getTask(null, null, null, List.of("-proc:none"), null, sources))
                    .parse();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JavaFileObject source(String path, String text) {
        return new SimpleJavaFileObject(URI.create("text:///" + path), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
    }
}
