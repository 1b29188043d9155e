package org.fulcrum.runtime.api.request;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/** Finds the type of a result in the declaration of a request or an action. */
final class ResultTypes {
    private ResultTypes() {}

    static Type of(Class<?> kind) {
        Type parent = kind.getGenericInterfaces()[0];
        return parent instanceof ParameterizedType generic
                ? generic.getActualTypeArguments()[0]
                : of((Class<?>) parent);
    }
}
