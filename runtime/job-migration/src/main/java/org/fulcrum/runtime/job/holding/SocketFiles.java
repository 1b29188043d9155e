package org.fulcrum.runtime.job.holding;

import static org.fulcrum.runtime.abi.StatLayout.S_IFSOCK;
import static org.fulcrum.runtime.abi.StatLayout.S_IRWXU;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.job.scratch.ScratchEntry;
import org.fulcrum.runtime.linux.agent.FileCalls;
import org.fulcrum.runtime.linux.agent.FileStatus;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.agent.UserAgent;

/**
 * Binds Unix sockets to paths in a job's scratch directories. A socket remembers the path of its bind(2), while its
 * file may have been renamed, linked or removed since.
 */
record SocketFiles(UserAgent agent, List<String> directories, List<ScratchEntry> entries) {
    /**
     * Binds a descriptor of the agent. The scratch files must exist, with a placeholder for each name of the socket.
     */
    void bind(int fd, UnconnectedSocket socket) {
        String path = SystemCalls.text(ByteBuffer.wrap(socket.address()), Short.BYTES);
        String action = "binding a socket to " + path;
        String directory = directories.stream()
                .filter(scratch -> FileCalls.isIn(path, scratch))
                .findFirst()
                .orElseThrow();
        String occupant = directory + "/.fulcrum-occupant";
        String bound = directory + "/.fulcrum-socket";
        List<String> created = createDirectories(FileCalls.parent(path));
        boolean isOccupied = agent.call(Nr.RENAME, path, occupant) == 0;
        agent.require(action, Nr.BIND, fd, socket.address(), socket.address().length);
        agent.require(action, Nr.RENAME, path, bound);
        if (isOccupied) {
            agent.require(action, Nr.RENAME, occupant, path);
        }
        created.reversed().forEach(parent -> agent.call(Nr.RMDIR, parent));
        for (ScratchEntry entry : entries) {
            if (entry.type() == S_IFSOCK && entry.digest().equals(socket.file())) {
                agent.require(action, Nr.UNLINK, entry.path());
                agent.require(action, Nr.LINK, bound, entry.path());
            }
        }
        agent.require(action, Nr.UNLINK, bound);
    }

    /** Returns the directories that were missing, parents first. */
    private List<String> createDirectories(String path) {
        if (FileStatus.of(agent, path).isPresent()) {
            return new ArrayList<>();
        }
        List<String> created = createDirectories(FileCalls.parent(path));
        agent.require("creating " + path, Nr.MKDIR, path, S_IRWXU);
        created.add(path);
        return created;
    }
}
