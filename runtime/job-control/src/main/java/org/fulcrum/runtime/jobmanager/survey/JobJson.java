package org.fulcrum.runtime.jobmanager.survey;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;

/** Converts the records of this package to JSON and back. */
public final class JobJson {
    /** Writes missing values as {@code null}. */
    public static final Gson GSON = new GsonBuilder()
            .serializeNulls()
            .serializeSpecialFloatingPointValues()
            .disableHtmlEscaping()
            .create();

    private JobJson() {}
}
