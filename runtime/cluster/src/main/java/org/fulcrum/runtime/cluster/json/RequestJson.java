package org.fulcrum.runtime.cluster.json;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.reflect.TypeToken;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.PlainText;
import org.fulcrum.runtime.api.request.JsonText;
import org.fulcrum.runtime.api.request.Request;
import org.jspecify.annotations.Nullable;

/** Converts requests and their results to JSON and back. Thread-safe. */
public final class RequestJson {
    /** The values with which a sender has not asked for anything. */
    private static final Set<String> UNSET_VALUES = Set.of("false", "0", "\"\"", "[]", "{}");

    private static final int MAX_CAUSE_CHARS = 300;

    private RequestJson() {}

    /** Returns the JSON of a request. */
    public static String write(Request<?> request) {
        return ApiJson.writeText(request);
    }

    /** Reads a request. Refuses one that is incomplete, or that has a kind or an option of a later release. */
    public static Request<?> read(String text) throws OperatorException {
        try {
            JsonElement json = JsonParser.parseString(text);
            Request<?> request = ApiJson.read(json, Request.class);
            requireComplete(request, "the request");
            requireUnderstood(json, ApiJson.write(request), "the request");
            return request;
        } catch (RuntimeException wrong) {
            throw new OperatorException(
                    "bad-request", "cannot read the request, which may be of a later release: " + causeOf(wrong));
        }
    }

    /** Returns the JSON of a result. */
    public static String writeResult(Object result) {
        return result instanceof JsonText(String text) ? text : ApiJson.writeText(result);
    }

    /** Reads the result of a request. Skips the fields of a later release. */
    public static <R> R readResult(Request<R> request, String text) throws OperatorException {
        if (request.resultType().equals(JsonText.class)) {
            return request.cast(new JsonText(text));
        }
        try {
            Object result = ApiJson.readGeneric(JsonParser.parseString(text), request.resultType());
            requireComplete(result, "the result");
            return request.cast(result);
        } catch (RuntimeException wrong) {
            throw new OperatorException(
                    "wrong-answer", "cannot read the answer, which may be of another release: " + causeOf(wrong));
        }
    }

    /** Returns whether a value has the class of a request's result. */
    public static boolean isResultOf(Request<?> request, Object value) {
        return TypeToken.get(request.resultType()).getRawType().isInstance(value);
    }

    private static String causeOf(Throwable failure) {
        Throwable cause = failure.getCause();
        return cause == null
                ? PlainText.shortened(String.valueOf(failure.getMessage()), MAX_CAUSE_CHARS)
                : causeOf(cause);
    }

    /** Gson gives a missing field, and an unknown constant, the value null. */
    private static void requireComplete(@Nullable Object value, String name) {
        switch (value) {
            case null -> throw new JsonParseException(name + " is missing");
            case Record record -> {
                for (RecordComponent field : record.getClass().getRecordComponents()) {
                    try {
                        requireComplete(field.getAccessor().invoke(record), field.getName());
                    } catch (ReflectiveOperationException e) {
                        throw new IllegalArgumentException("cannot read " + field, e);
                    }
                }
            }
            case Collection<?> items -> items.forEach(item -> requireComplete(item, name));
            case Map<?, ?> map -> requireComplete(map.values(), name);
            case Optional<?> optional -> optional.ifPresent(item -> requireComplete(item, name));
            default -> {}
        }
    }

    /** Gson skips what it does not know. A node must not carry out an order without one of its options. */
    private static void requireUnderstood(JsonElement received, @Nullable JsonElement read, String name) {
        if (received instanceof JsonObject fields && read instanceof JsonObject readFields) {
            fields.asMap().forEach((key, value) -> requireUnderstood(value, readFields.get(key), key));
        } else if (received instanceof JsonArray items
                && read instanceof JsonArray readItems
                && items.size() == readItems.size()) {
            IntStream.range(0, items.size()).forEach(i -> requireUnderstood(items.get(i), readItems.get(i), name));
        } else if (!(received.isJsonPrimitive() && read != null) && !UNSET_VALUES.contains(received.toString())) {
            throw new JsonParseException("this release does not understand " + name);
        }
    }
}
