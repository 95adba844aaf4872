package io.gramme.spring.cache;

import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Determines whether the caller of a put, an eviction or a clear may be blocked. Spring calls the same methods of a
 * cache for blocking and for asynchronous methods, and passes nothing that distinguishes them (decision record 0053).
 * Thread-safe.
 */
final class Callers {
    private static final String INTERCEPTOR_PACKAGE = "org.springframework.cache.interceptor.";
    private static final String SCHEDULERS_CLASS = "reactor.core.scheduler.Schedulers";
    /** Leaves room for decorators between Spring's interceptor and the cache. */
    private static final int MAX_FRAMES = 32;

    private static final @Nullable Method IS_NON_BLOCKING_THREAD = findReactorThreadCheck();

    private Callers() {}

    private static @Nullable Method findReactorThreadCheck() {
        ClassLoader loader = Callers.class.getClassLoader();
        return ClassUtils.isPresent(SCHEDULERS_CLASS, loader)
                ? ClassUtils.getStaticMethod(
                        ClassUtils.resolveClassName(SCHEDULERS_CLASS, loader), "isInNonBlockingThread")
                : null;
    }

    static boolean mustNotBlock() {
        return isReactorThread() || isAsynchronousMethod();
    }

    private static boolean isReactorThread() {
        return IS_NON_BLOCKING_THREAD != null
                && Boolean.TRUE.equals(ReflectionUtils.invokeMethod(IS_NON_BLOCKING_THREAD, null));
    }

    /** For an asynchronous method, a future or a publisher calls Spring's interceptor; otherwise a proxy does. */
    private static boolean isAsynchronousMethod() {
        String caller = StackWalker.getInstance()
                .walk(frames -> frames.limit(MAX_FRAMES)
                        .map(StackWalker.StackFrame::getClassName)
                        .dropWhile(name -> !name.startsWith(INTERCEPTOR_PACKAGE))
                        .dropWhile(name -> name.startsWith(INTERCEPTOR_PACKAGE))
                        .findFirst()
                        .orElse(""));
        return caller.startsWith(CompletableFuture.class.getName()) || caller.startsWith("reactor.");
    }
}
