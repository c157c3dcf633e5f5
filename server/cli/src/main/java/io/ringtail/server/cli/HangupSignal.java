package io.ringtail.server.cli;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import org.slf4j.LoggerFactory;

/**
 * SIGHUP, which a terminal sends as it closes, and {@code logrotate} when it has moved a log. The JVM would end. Called
 * by reflection: the compiler warns of {@code sun.misc.Signal}, and there is nothing else.
 */
final class HangupSignal {
    private HangupSignal() {}

    /**
     * Has {@code action} run on a thread of its own at each signal. Where there are no such signals nothing comes of
     * it.
     */
    static void handle(Runnable action) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            InvocationHandler call = (proxy, method, arguments) -> switch (method.getName()) {
                case "handle" -> {
                    action.run();
                    yield null;
                }
                case "equals" -> proxy == arguments[0];
                case "hashCode" -> System.identityHashCode(proxy);
                default -> "reopens the log";
            };
            Object reopening = Proxy.newProxyInstance(HangupSignal.class.getClassLoader(), new Class<?>[] {handler}, call);
            signal.getMethod("handle", signal, handler).invoke(null, signal.getConstructor(String.class).newInstance("HUP"), reopening);
        } catch (ReflectiveOperationException | RuntimeException e) {
            LoggerFactory.getLogger(HangupSignal.class).warn("SIGHUP ends this server: it cannot be handled here", e);
        }
    }
}
