package org.fulcrum.runtime.jobmanager.survey;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import org.fulcrum.runtime.api.request.JsonText;

/** Converts the records of this package to JSON and back. */
public final class JobJson {
    /** Writes missing values as {@code null}. */
    public static final Gson GSON = new GsonBuilder()
            .serializeNulls()
            .serializeSpecialFloatingPointValues()
            .disableHtmlEscaping()
            .create();

    private JobJson() {}

    /** Returns a value as the result of a request. */
    public static JsonText text(Object value) {
        return new JsonText(GSON.toJson(value));
    }

    /** Reads the result of a request. */
    public static <T> T read(JsonText json, Class<T> type) {
        return GSON.fromJson(json.text(), type);
    }
}
