package org.fulcrum.runtime.core.balance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.input.InvalidLineException;

/**
 * Reads the parameters of a simulation line by line. Refuses a line that would have no effect, or undo an earlier line.
 */
public final class ParameterLines {
    private final Map<String, Integer> lineByName = new HashMap<>();
    private Parameters parameters = Parameters.DEFAULT;

    /** Parses a file of parameters. Each line is {@code NAME VALUE}, and {@code #} begins a comment. */
    public static Parameters parse(String text) throws InvalidLineException {
        ParameterLines lines = new ParameterLines();
        PolicyText.forEachLine(text, lines::add);
        return lines.parameters;
    }

    /** Returns the parameters after the lines so far. */
    public Parameters parameters() {
        return parameters;
    }

    /** Applies a line {@code NAME VALUE}. */
    public void add(String line, int number) throws InvalidLineException {
        Setting setting = Setting.parse(line, number);
        String name = setting.name();
        if (Policy.isAboutPeers(name)) {
            throw new InvalidLineException(number, name, "a simulation does not use this setting; remove the line");
        }
        Integer earlier = lineByName.put(name, number);
        if (earlier != null) {
            throw new InvalidLineException(number, name, "line " + earlier + " sets it already; remove one of them");
        }
        Parameters next = PolicyText.set(parameters, setting, number);
        List<String> replaced = name.equals("aggressiveness")
                ? Policy.SET_BY_AGGRESSIVENESS
                : !name.equals("room") && next.room() < parameters.room() ? List.of("room") : List.of();
        for (String other : replaced) {
            if (lineByName.containsKey(other)) {
                throw new InvalidLineException(
                        number,
                        name,
                        "this line replaces " + other + " in line " + lineByName.get(other) + "; put it first");
            }
        }
        parameters = next;
    }
}
