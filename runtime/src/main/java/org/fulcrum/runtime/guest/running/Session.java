package org.fulcrum.runtime.guest.running;

import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.pending.EmptyPollCache;
import org.fulcrum.runtime.guest.pending.MaskedWaits;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.linux.files.UserFiles;
import org.fulcrum.runtime.platform.ProcessImage;
import org.fulcrum.runtime.platform.ProcessUsage;

/**
 * The objects that exist while a body runs.
 *
 * @param context objects that all parts of the running body share
 * @param emptyPolls polls that are answered on this node
 * @param results handles results from the home node
 * @param tracing handles the stops of the body's threads
 * @param signals delivers signals to the body
 * @param mail mailbox of the body
 * @param usage resource usage of the program
 * @param usageCalls answers calls that ask for the resource usage
 * @param timers timers of the body that signal one thread
 * @param memoryCalls decides where to execute calls on shared memory
 * @param fileMappings maps files into the body
 * @param mappingWatch notices files that the program has unmapped
 */
public record Session(
        BodyContext context,
        EmptyPollCache emptyPolls,
        Results results,
        BodyTracing tracing,
        SignalDelivery signals,
        GuestMail mail,
        BodyUsage usage,
        UsageCalls usageCalls,
        GuestTimers timers,
        MemoryCalls memoryCalls,
        FileMappings fileMappings,
        MappingWatch mappingWatch) {
    /**
     * Creates the objects for a body that is complete and has not run yet.
     *
     * @param earlierUsage resource usage of the program before the move
     * @param files tests whether this node has the same file as the home node
     */
    public static Session create(
            BodyContext context,
            CommandQueue commands,
            GuestMail mail,
            ProcessImage image,
            ProcessUsage earlierUsage,
            UserFiles files) {
        BodyUsage usage = new BodyUsage(context.body(), context.threads(), earlierUsage);
        MaskedWaits maskedWaits = new MaskedWaits(context.body().process());
        BodyTracing tracing = new BodyTracing(context, maskedWaits, usage);
        context.body().tracer().run(() -> tracing.noteCallsInProgress(image));
        EmptyPollCache emptyPolls = new EmptyPollCache(
                context.body().localPid(),
                new PollThrottle(context.notifications().fd()));
        SignalDelivery signals = new SignalDelivery(context, tracing);
        UsageCalls usageCalls = new UsageCalls(context, usage);
        GuestTimers timers = new GuestTimers(context, signals, image);
        MappingWatch mappingWatch = new MappingWatch(context, commands, image.mappings());
        FileMappings fileMappings = new FileMappings(context, commands, files, mappingWatch);
        Results results = new Results(
                context, commands, signals, emptyPolls, maskedWaits, usage, usageCalls, timers, fileMappings);
        MemoryCalls memoryCalls = new MemoryCalls(image.openMemory());
        return new Session(
                context,
                emptyPolls,
                results,
                tracing,
                signals,
                mail,
                usage,
                usageCalls,
                timers,
                memoryCalls,
                fileMappings,
                mappingWatch);
    }
}
