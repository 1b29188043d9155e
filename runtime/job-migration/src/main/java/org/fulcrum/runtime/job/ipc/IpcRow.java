package org.fulcrum.runtime.job.ipc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.fulcrum.runtime.linux.agent.UserAgent;

/** A line of a table in /proc/sysvipc. */
record IpcRow(Map<String, String> columns) {
    /** Reads the table {@code shm}, {@code sem} or {@code msg} in the namespace of an agent. */
    static List<IpcRow> table(UserAgent agent, String kind) {
        List<String[]> lines = agent.read("/proc/sysvipc/" + kind)
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .toList();
        List<IpcRow> rows = new ArrayList<>();
        for (int line = 1; line < lines.size(); line++) {
            Map<String, String> columns = new HashMap<>();
            for (int i = 0; i < lines.getFirst().length; i++) {
                columns.put(lines.getFirst()[i], lines.get(line)[i]);
            }
            rows.add(new IpcRow(columns));
        }
        return rows;
    }

    long number(String column) {
        return Long.parseLong(columns.getOrDefault(column, "0"));
    }

    int id(String column) {
        return (int) number(column);
    }

    int mode() {
        return Integer.parseInt(columns.getOrDefault("perms", "0"), 8);
    }
}
