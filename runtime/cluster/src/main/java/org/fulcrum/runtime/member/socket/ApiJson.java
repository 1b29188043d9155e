package org.fulcrum.runtime.member.socket;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.fulcrum.runtime.api.MoveResult;

/**
 * Converts the records of the package {@code api} to JSON and back, component by component. Unlike the output of
 * {@code --json}, this form may change with each release.
 */
public final class ApiJson {
    private static final Gson PLAIN = builder().create();
    private static final Gson GSON = builder()
            .registerTypeHierarchyAdapter(MoveResult.class, new ResultForm())
            .create();

    private ApiJson() {}

    private static GsonBuilder builder() {
        return new GsonBuilder()
                .serializeSpecialFloatingPointValues()
                .registerTypeAdapter(Optional.class, new OptionalForm())
                .registerTypeAdapter(Instant.class, new InstantForm())
                .registerTypeAdapter(OffsetDateTime.class, new ZonedForm());
    }

    /** Returns a value as JSON. */
    public static JsonElement write(Object value) {
        return GSON.toJsonTree(value);
    }

    /** Reads a value that {@link #write} has written. */
    public static <T> T read(JsonElement json, Class<T> type) {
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

    /** An object whose only key is the name of the result's record. */
    private static final class ResultForm implements JsonSerializer<MoveResult>, JsonDeserializer<MoveResult> {
        @Override
        public JsonElement serialize(MoveResult value, Type type, JsonSerializationContext context) {
            JsonObject json = new JsonObject();
            json.add(value.getClass().getSimpleName(), PLAIN.toJsonTree(value));
            return json;
        }

        @Override
        public MoveResult deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            for (Class<?> kind : MoveResult.class.getPermittedSubclasses()) {
                if (json.getAsJsonObject().has(kind.getSimpleName())) {
                    return (MoveResult) PLAIN.fromJson(json.getAsJsonObject().get(kind.getSimpleName()), kind);
                }
            }
            throw new JsonParseException("unknown result of a move: " + json);
        }
    }
}
