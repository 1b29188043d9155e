package org.fulcrum.runtime.node.requests;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.fulcrum.runtime.api.OperatorException;
import org.fulcrum.runtime.api.ProcessKey;

/**
 * Reads and checks the fields of a request from a local caller. A wrong type or size causes the error
 * {@code bad-request}.
 */
record RequestFields(JsonObject request) {
    private static final int MAX_CHARS = 256;
    private static final int MAX_VALUES = 64;

    /** Returns the text in a required field. */
    String text(String name) throws OperatorException {
        return optionalText(name)
                .filter(text -> !text.isEmpty() && text.length() <= MAX_CHARS)
                .orElseThrow(() -> badRequest(name, "a text of 1 to " + MAX_CHARS + " characters"));
    }

    /** Returns the text in a field; the empty text if the field is missing. */
    String textOrEmpty(String name) throws OperatorException {
        return optionalText(name).orElse("").isEmpty() ? "" : text(name);
    }

    /** Returns the positive number in a required field. */
    int number(String name) throws OperatorException {
        String text = optionalText(name).orElse("");
        if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) > Integer.MAX_VALUE || text.matches("0+")) {
            throw badRequest(name, "a positive number");
        }
        return Integer.parseInt(text);
    }

    /** Returns the number in a field; 0 if the field is missing. */
    int numberOrZero(String name) throws OperatorException {
        return optionalText(name).orElse("0").equals("0") ? 0 : number(name);
    }

    /** Returns whether a field is true. */
    boolean flag(String name) {
        return optionalText(name).equals(Optional.of("true"));
    }

    /**
     * Returns the process in a required field, written as {@code NODE:PID}, or as {@code PID} for the node
     * {@code home}.
     */
    ProcessKey process(String name, String home) throws OperatorException {
        String text = text(name);
        return ProcessKey.parse(text, home)
                .orElseThrow(() -> new OperatorException("bad-request", "'" + text + "' is neither PID nor NODE:PID"));
    }

    /** Returns the time in a required field. */
    Instant time(String name) throws OperatorException {
        try {
            return Instant.parse(text(name));
        } catch (DateTimeParseException wrong) {
            throw badRequest(name, "a time such as 2026-03-01T12:00:00Z");
        }
    }

    /** Returns a simple value as text; empty if the field is missing or has another type. */
    Optional<String> optionalText(String name) {
        JsonElement value = request.get(name);
        return value != null && value.isJsonPrimitive() ? Optional.of(value.getAsString()) : Optional.empty();
    }

    /** Returns the texts of an array; empty if the field is missing. */
    Set<String> textSet(String name) throws OperatorException {
        return new HashSet<>(texts(name));
    }

    /** Returns the texts of an array in their order; empty if the field is missing. */
    List<String> texts(String name) throws OperatorException {
        JsonElement value = request.get(name);
        if (value == null) {
            return List.of();
        }
        if (!(value instanceof JsonArray array) || !array.asList().stream().allMatch(JsonElement::isJsonPrimitive)) {
            throw badRequest(name, "an array of texts");
        }
        return array.asList().stream().map(JsonElement::getAsString).toList();
    }

    /** Returns the simple values of a JSON object by name; empty if the field is missing. */
    Map<String, String> textMap(String name) throws OperatorException {
        JsonElement value = request.get(name);
        if (value == null) {
            return Map.of();
        }
        if (!value.isJsonObject() || value.getAsJsonObject().size() > MAX_VALUES) {
            throw badRequest(name, "an object of at most " + MAX_VALUES + " values");
        }
        RequestFields inner = new RequestFields(value.getAsJsonObject());
        Map<String, String> texts = new LinkedHashMap<>();
        for (String key : inner.request.keySet()) {
            texts.put(key, inner.text(key));
        }
        return texts;
    }

    private static OperatorException badRequest(String name, String expected) {
        return new OperatorException("bad-request", "\"" + name + "\" must be " + expected);
    }
}
