package org.fulcrum.runtime.linux.job;

import static org.fulcrum.runtime.abi.FileControl.SEEK_SET;
import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.PollEvents.EPOLL_CTL_ADD;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_CMSG_CLOEXEC;
import static org.fulcrum.runtime.linux.agent.SystemCalls.struct;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
import org.fulcrum.runtime.platform.job.MemberFiles;
import org.fulcrum.runtime.platform.job.OpenFile;

/** Gives a new process of a job its descriptors. Confined to the tracer thread. */
record NewDescriptors(TracedProcess process, MemberFiles member, NewFiles files) {
    /** A received descriptor gets the lowest free number. In ascending order, that number is never one of the job's. */
    void receive() {
        List<MemberFiles.Descriptor> table = member.descriptors().stream()
                .filter(descriptor -> !(files.describe(descriptor).content() instanceof OpenFile.ProcessFile))
                .toList();
        Set<Integer> numbers =
                table.stream().map(MemberFiles.Descriptor::number).collect(Collectors.toSet());
        int channel = IntStream.iterate(2, n -> n + 1)
                .filter(n -> !numbers.contains(n))
                .findFirst()
                .orElseThrow();
        SystemCalls calls = SystemCalls.in(process, process.leader());
        TraceeDescriptors.Pair pair = process.descriptors().channel();
        try {
            renumber(calls, pair.processFd(), channel, 0);
            long address = process.injection().scratch() + ParasiteLayout.PAYLOAD_AREA;
            for (MemberFiles.Descriptor descriptor : table) {
                ByteBuffer message =
                        ByteBuffer.wrap(Descriptors.message(address, -1)).order(ByteOrder.LITTLE_ENDIAN);
                Descriptors.send(pair.runtimeFd(), files.openFile(descriptor));
                calls.require(
                        "receiving a descriptor",
                        Nr.RECVMSG,
                        channel,
                        message,
                        descriptor.closesOnExec() ? MSG_CMSG_CLOEXEC : 0);
                renumber(
                        calls,
                        message.getInt(Descriptors.MESSAGE_DESCRIPTOR),
                        descriptor.number(),
                        descriptor.closesOnExec() ? O_CLOEXEC : 0);
            }
            calls.call(Nr.CLOSE, channel);
        } finally {
            Descriptors.close(pair.runtimeFd());
        }
    }

    /**
     * Opens the files in /proc/PID, and fills the epoll instances. The process must have its threads and its rights.
     */
    void complete() {
        SystemCalls calls = SystemCalls.in(process, process.leader());
        for (MemberFiles.Descriptor descriptor : member.descriptors()) {
            OpenFile file = files.describe(descriptor);
            if (file.content() instanceof OpenFile.ProcessFile(String path, long offset)) {
                int closesOnExec = descriptor.closesOnExec() ? O_CLOEXEC : 0;
                int fd = calls.require("opening " + path, Nr.OPEN, path, file.flags() | closesOnExec);
                calls.call(Nr.LSEEK, fd, offset, SEEK_SET);
                renumber(calls, fd, descriptor.number(), closesOnExec);
            }
        }
        for (MemberFiles.Watch watch : member.watches()) {
            ByteBuffer event =
                    struct(Integer.BYTES + Long.BYTES).putInt(watch.events()).putLong(watch.data());
            calls.require(
                    "watching descriptor " + watch.descriptor() + " with epoll",
                    Nr.EPOLL_CTL,
                    watch.epoll(),
                    EPOLL_CTL_ADD,
                    watch.descriptor(),
                    event.clear());
        }
    }

    private static void renumber(SystemCalls calls, int from, int to, int flags) {
        if (from != to) {
            calls.require("creating descriptor " + to, Nr.DUP3, from, to, flags);
            calls.call(Nr.CLOSE, from);
        }
    }
}
