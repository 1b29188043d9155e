package org.fulcrum.runtime.cluster.json;

import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a value of a sealed interface as an object whose only key is the name of the value's record. */
record KindForm(Class<?> family) implements TypeAdapterFactory {
    @Override
    public <T> @Nullable TypeAdapter<T> create(Gson gson, TypeToken<T> declared) {
        if (!family.isAssignableFrom(declared.getRawType())) {
            return null;
        }
        return new TypeAdapter<T>() {
            @Override
            public void write(JsonWriter out, T value) throws IOException {
                out.beginObject().name(value.getClass().getSimpleName());
                fieldsOf(value.getClass()).write(out, value);
                out.endObject();
            }

            @Override
            public T read(JsonReader in) throws IOException {
                in.beginObject();
                String name = in.nextName();
                T value = fieldsOf(kindsOf(declared.getRawType())
                                .filter(kind -> kind.getSimpleName().equals(name))
                                .findFirst()
                                .orElseThrow(() -> new JsonParseException("this release does not know " + name)))
                        .read(in);
                in.endObject();
                return value;
            }

            @SuppressWarnings("unchecked") // each kind is a subtype of the declared type
            private TypeAdapter<T> fieldsOf(Class<?> kind) {
                return (TypeAdapter<T>) gson.getDelegateAdapter(KindForm.this, TypeToken.get(kind));
            }
        }.nullSafe();
    }

    static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed() ? Stream.of(type.getPermittedSubclasses()).flatMap(KindForm::kindsOf) : Stream.of(type);
    }
}
