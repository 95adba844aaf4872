package io.gramme.node.app;

import io.gramme.node.base.logging.Logging;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Handles SIGHUP, which would otherwise stop the JVM. A signal that arrives before the action is set is not lost. The
 * action runs on the signal's thread, one call at a time.
 */
final class HangupSignal {
    private @Nullable Runnable action;
    private boolean pending;

    private HangupSignal() {}

    /** Uses {@code sun.misc.Signal} through reflection, because the compiler warns about every direct use. */
    static HangupSignal install() {
        HangupSignal hangup = new HangupSignal();
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            MethodHandle call = MethodHandles.lookup().bind(hangup, "onSignal", MethodType.methodType(void.class));
            Object proxy =
                    MethodHandleProxies.asInterfaceInstance(handler, MethodHandles.dropArguments(call, 0, signal));
            signal.getMethod("handle", signal, handler)
                    .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), proxy);
        } catch (ReflectiveOperationException e) {
            LoggerFactory.getLogger("io.gramme")
                    .warn(Logging.SETUP, "this JVM cannot handle SIGHUP, so that signal stops the node", e);
        }
        return hangup;
    }

    synchronized void setAction(Runnable onHangup) {
        action = onHangup;
        if (pending) {
            onSignal();
        }
    }

    synchronized void onSignal() {
        pending = action == null;
        if (action != null) {
            action.run();
        }
    }
}
