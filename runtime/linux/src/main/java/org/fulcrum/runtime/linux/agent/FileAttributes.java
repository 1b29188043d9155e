package org.fulcrum.runtime.linux.agent;

import static org.fulcrum.runtime.abi.OpenFlags.O_NONBLOCK;
import static org.fulcrum.runtime.linux.agent.SystemCalls.RUNTIME;
import static org.fulcrum.runtime.linux.agent.SystemCalls.head;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.platform.Numbered;

/** Reads and writes the extended attributes that a user may set, including ACLs (xattr(7)). */
public final class FileAttributes {
    /** An agent's call carries at most 64 KiB, including the path. */
    private static final int MAX_BYTES = 56 << 10;

    /** An extended attribute. Both texts have one character per byte. */
    public record Attribute(
            @Numbered(1) String name, @Numbered(2) String value) {}

    private FileAttributes() {}

    /** Returns the attributes of a regular file or a directory, sorted by name. */
    public static List<Attribute> of(UserAgent agent, String path) {
        List<String> names = names(agent, path);
        if (names.isEmpty()) {
            return List.of();
        }
        // The user's own file may be unreadable, so the runtime reads the values.
        try (DescriptorPool pool = new DescriptorPool()) {
            int fd = pool.add(agent.tryRead(path, O_NONBLOCK));
            List<Attribute> attributes = new ArrayList<>();
            for (String name : fd < 0 ? List.<String>of() : names) {
                ByteBuffer value = struct(MAX_BYTES);
                int bytes = RUNTIME.require(
                        "reading the attribute " + name + " of " + path,
                        Nr.GETXATTR,
                        "/proc/self/fd/" + fd,
                        name,
                        value,
                        MAX_BYTES);
                attributes.add(new Attribute(name, text(value, bytes)));
            }
            return attributes;
        }
    }

    private static List<String> names(UserAgent agent, String path) {
        if (agent.call(Nr.LISTXATTR, path, 0, 0) <= 0) {
            return List.of();
        }
        ByteBuffer list = struct(MAX_BYTES);
        int bytes = (int) Math.max(0, agent.call(Nr.LISTXATTR, path, list, MAX_BYTES));
        return Stream.of(text(list, bytes).split("\0"))
                .filter(name -> name.startsWith("user.") || name.startsWith("system.posix_acl_"))
                .sorted()
                .toList();
    }

    private static String text(ByteBuffer struct, int bytes) {
        return new String(head(struct, bytes), StandardCharsets.ISO_8859_1);
    }

    /** Removes all attributes of a file that the user may write. */
    public static void clear(UserAgent agent, String path) {
        names(agent, path).forEach(name -> agent.call(Nr.REMOVEXATTR, path, name));
    }

    /** Gives attributes to a file that the user may write. An ACL comes last, because it can take that right away. */
    public static void set(UserAgent agent, String path, List<Attribute> attributes) {
        for (Attribute attribute : attributes.reversed()) {
            agent.require(
                    "setting the attribute " + attribute.name() + " of " + path,
                    Nr.SETXATTR,
                    path,
                    attribute.name(),
                    attribute.value(),
                    attribute.value().length(),
                    0);
        }
    }
}
