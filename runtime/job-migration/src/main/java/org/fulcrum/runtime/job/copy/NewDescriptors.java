package org.fulcrum.runtime.job.copy;

import static org.fulcrum.runtime.abi.OpenFlags.O_CLOEXEC;
import static org.fulcrum.runtime.abi.SocketFlags.MSG_CMSG_CLOEXEC;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.fulcrum.runtime.abi.Nr;
import org.fulcrum.runtime.abi.ParasiteLayout;
import org.fulcrum.runtime.job.holding.EventPoll;
import org.fulcrum.runtime.job.holding.Holding;
import org.fulcrum.runtime.job.holding.IdleRing;
import org.fulcrum.runtime.job.holding.MemberFiles;
import org.fulcrum.runtime.job.holding.OpenFile;
import org.fulcrum.runtime.job.holding.ProcessFile;
import org.fulcrum.runtime.linux.agent.SystemCalls;
import org.fulcrum.runtime.linux.memory.RingMappings;
import org.fulcrum.runtime.linux.sys.Descriptors;
import org.fulcrum.runtime.linux.trace.TracedProcess;
import org.fulcrum.runtime.linux.trace.TraceeDescriptors;
import org.fulcrum.runtime.platform.Vma;

/** Gives a new process of a job its descriptors. Confined to the tracer thread. */
record NewDescriptors(TracedProcess process, MemberFiles member, NewFiles files) {
    /** A received descriptor gets the lowest free number. In ascending order, that number is never one of the job's. */
    void receive() {
        List<MemberFiles.Descriptor> table = member.descriptors().stream()
                .filter(descriptor ->
                        !isCreatedByProcess(files.describe(descriptor).content()))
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

    private static boolean isCreatedByProcess(Holding content) {
        return content instanceof ProcessFile || content instanceof IdleRing;
    }

    /**
     * Opens the files in /proc/PID, creates the io_urings, and fills the epoll instances. The process must have its
     * threads and its rights.
     */
    void complete(List<Vma> mappings) {
        SystemCalls calls = SystemCalls.in(process, process.leader());
        Map<Vma, Integer> rings = new HashMap<>();
        for (MemberFiles.Descriptor descriptor : member.descriptors()) {
            OpenFile file = files.describe(descriptor);
            int closesOnExec = descriptor.closesOnExec() ? O_CLOEXEC : 0;
            if (file.content() instanceof ProcessFile own) {
                renumber(calls, own.openIn(calls, file.flags() | closesOnExec), descriptor.number(), closesOnExec);
            } else if (file.content() instanceof IdleRing ring) {
                renumber(calls, ring.createIn(calls, process.pid()), descriptor.number(), closesOnExec);
                mappings.stream().filter(ring::isBehind).forEach(v -> rings.put(v, descriptor.number()));
            }
        }
        RingMappings.map(process, rings);
        member.watches().forEach(watch -> EventPoll.add(calls, watch));
    }

    private static void renumber(SystemCalls calls, int from, int to, int flags) {
        if (from != to) {
            calls.require("creating descriptor " + to, Nr.DUP3, from, to, flags);
            calls.call(Nr.CLOSE, from);
        }
    }
}
