package org.fulcrum.runtime.cli.readiness;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import java.lang.reflect.Type;
import java.util.Locale;
import java.util.Optional;
import org.fulcrum.runtime.api.Reason;
import org.fulcrum.runtime.api.readiness.Ability;
import org.fulcrum.runtime.api.readiness.ClusterReadiness;
import org.fulcrum.runtime.api.readiness.Prospect;

/** Converts surveys to JSON and back. */
final class ReadinessJson {
    private static final int FORMAT = 1;
    private static final Gson GSON = new GsonBuilder()
            .registerTypeAdapter(Ability.class, new LowerCase<>(Ability.class))
            .registerTypeAdapter(Prospect.Answer.class, new LowerCase<>(Prospect.Answer.class))
            .registerTypeAdapter(Reason.Severity.class, new LowerCase<>(Reason.Severity.class))
            .create();

    private ReadinessJson() {}

    /** Returns a survey with the figures that follow from it. {@link #read} needs only the nodes. */
    static JsonObject write(ClusterReadiness survey) {
        JsonObject json = new JsonObject();
        json.addProperty("surveyFormat", FORMAT);
        JsonObject shares = new JsonObject();
        for (Ability ability : Ability.values()) {
            shares.add(ability.word(), GSON.toJsonTree(survey.shares(ability)));
        }
        json.add("shares", shares);
        json.add("obstacles", GSON.toJsonTree(survey.obstacles()));
        json.add("nodes", GSON.toJsonTree(survey.nodes()));
        json.add("unseen", GSON.toJsonTree(survey.unseen()));
        return json;
    }

    /** Reads the result of {@link #write}. Returns empty if the text is damaged, or has another format. */
    static Optional<ClusterReadiness> read(String text) {
        try {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            return new JsonPrimitive(FORMAT).equals(json.get("surveyFormat"))
                    ? Optional.of(readNodes(json))
                    : Optional.empty();
        } catch (RuntimeException damaged) {
            return Optional.empty();
        }
    }

    /** Reads the answer of a daemon. */
    static ClusterReadiness readNodes(JsonElement json) {
        return GSON.fromJson(json, ClusterReadiness.class);
    }

    private record LowerCase<E extends Enum<E>>(Class<E> type) implements JsonSerializer<E>, JsonDeserializer<E> {
        @Override
        public JsonElement serialize(E value, Type declared, JsonSerializationContext context) {
            return new JsonPrimitive(value.name().toLowerCase(Locale.ROOT));
        }

        @Override
        public E deserialize(JsonElement json, Type declared, JsonDeserializationContext context) {
            return Enum.valueOf(type, json.getAsString().toUpperCase(Locale.ROOT));
        }
    }
}
