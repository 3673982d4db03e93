package io.ackrecovery.it.support;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Reads, replaces and wraps private fields of third-party classes. */
public final class Interception {

    /** Handles an intercepted call. */
    public interface Around {
        Object call(Object target, Method method, Object[] arguments) throws Throwable;
    }

    private Interception() {}

    public static Object field(Class<?> owner, String name, Object of) throws ReflectiveOperationException {
        return accessible(owner, name).get(of);
    }

    public static void setField(Class<?> owner, String name, Object of, Object value)
            throws ReflectiveOperationException {
        accessible(owner, name).set(of, value);
    }

    /** Routes all calls to the object in a field through {@code around}. The field's type must be an interface. */
    public static void wrapField(Class<?> owner, String name, Object of, Around around)
            throws ReflectiveOperationException {
        Field field = accessible(owner, name);
        field.set(of, wrap(field.getType(), field.get(of), around));
    }

    public static Object wrap(Class<?> type, Object target, Around around) {
        return Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> around.call(target, method, arguments));
    }

    /** Makes the original call. */
    public static Object proceed(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
        }
    }

    static Field accessible(Class<?> owner, String name) throws NoSuchFieldException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
