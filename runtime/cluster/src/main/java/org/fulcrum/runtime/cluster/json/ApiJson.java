package org.fulcrum.runtime.cluster.json;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.fulcrum.runtime.api.Destination;
import org.fulcrum.runtime.api.MoveResult;
import org.fulcrum.runtime.api.request.JobAction;
import org.fulcrum.runtime.api.request.Request;

/**
 * Converts the records of the package {@code api} to JSON and back, component by component. Members of two releases
 * exchange this form, so a release may only add components.
 */
public final class ApiJson {
    private static final Gson GSON = new GsonBuilder()
            .serializeSpecialFloatingPointValues()
            .registerTypeAdapter(Optional.class, new OptionalForm())
            .registerTypeAdapter(Instant.class, new InstantForm())
            .registerTypeAdapter(OffsetDateTime.class, new ZonedForm())
            .registerTypeAdapterFactory(new KindForm(MoveResult.class))
            .registerTypeAdapterFactory(new KindForm(Request.class))
            .registerTypeAdapterFactory(new KindForm(JobAction.class))
            .registerTypeAdapterFactory(new KindForm(Destination.class))
            .create();

    private ApiJson() {}

    /** Returns a value as JSON. */
    public static JsonElement write(Object value) {
        return GSON.toJsonTree(value);
    }

    /** Reads a value that {@link #write} has written. */
    public static <T> T read(JsonElement json, Class<T> type) {
        return GSON.fromJson(json, type);
    }

    /** Returns a value as the text of its JSON. */
    public static String writeText(Object value) {
        return write(value).toString();
    }

    /** Reads a value that {@link #writeText} has written. */
    public static <T> T readText(String json, Class<T> type) {
        return GSON.fromJson(json, type);
    }

    static Object readGeneric(JsonElement json, Type type) {
        return GSON.fromJson(json, type);
    }

    /** An array with one element or none. */
    private static final class OptionalForm implements JsonSerializer<Optional<?>>, JsonDeserializer<Optional<?>> {
        @Override
        public JsonElement serialize(Optional<?> value, Type type, JsonSerializationContext context) {
            JsonArray array = new JsonArray();
            value.map(context::serialize).ifPresent(array::add);
            return array;
        }

        @Override
        public Optional<?> deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            Type content = ((ParameterizedType) type).getActualTypeArguments()[0];
            return json.getAsJsonArray().asList().stream().findFirst().map(one -> context.deserialize(one, content));
        }
    }

    private static final class InstantForm implements JsonSerializer<Instant>, JsonDeserializer<Instant> {
        @Override
        public JsonElement serialize(Instant value, Type type, JsonSerializationContext context) {
            return new JsonPrimitive(value.toString());
        }

        @Override
        public Instant deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            return Instant.parse(json.getAsString());
        }
    }

    private static final class ZonedForm implements JsonSerializer<OffsetDateTime>, JsonDeserializer<OffsetDateTime> {
        @Override
        public JsonElement serialize(OffsetDateTime value, Type type, JsonSerializationContext context) {
            return new JsonPrimitive(value.toString());
        }

        @Override
        public OffsetDateTime deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            return OffsetDateTime.parse(json.getAsString());
        }
    }
}
