package org.fulcrum.runtime.guest.running;

import java.util.EnumMap;
import java.util.Map;
import org.fulcrum.runtime.abi.HostHandler;
import org.fulcrum.runtime.guest.link.CommandQueue;
import org.fulcrum.runtime.guest.pending.EmptyPollCache;
import org.fulcrum.runtime.guest.pending.MaskedWaits;
import org.fulcrum.runtime.guest.pending.PollThrottle;
import org.fulcrum.runtime.linux.body.Notifications;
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
 * @param timers timers of the body that signal one thread
 * @param handlers the handlers that the syscall table names
 * @param forwarder sends calls to the home node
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
        GuestTimers timers,
        Map<HostHandler, CallHandler> handlers,
        CallForwarder forwarder,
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

        GuestTimers timers = new GuestTimers(context, signals, image);
        MappingWatch mappingWatch = new MappingWatch(context, commands, image.mappings());
        CallForwarder forwarder = new CallForwarder(context, signals, mappingWatch, emptyPolls.throttle());
        InterruptedCalls interruptedCalls = new InterruptedCalls(context, maskedWaits);
        Notifications notifications = context.notifications();
        MailCalls mailCalls = new MailCalls(notifications, context.body().localPid(), mail, emptyPolls.throttle());
        Map<HostHandler, CallHandler> handlers = new EnumMap<>(HostHandler.class);
        for (HostHandler name : HostHandler.values()) {
            CallHandler handler = switch (name) {
                case USAGE -> new UsageCalls(context, usage);
                case POLLS -> new PollCalls(notifications, emptyPolls);
                case MAIL -> mailCalls;
                case TIMERS -> timers;
                case MEMORY -> new MemoryCalls(image.openMemory(), notifications::continueCall, context::returnForCall);
                case READ_AHEAD -> new ReadAheadCalls(context, forwarder, mailCalls);
                case SIGNALS -> new SignalCalls(context, signals, interruptedCalls);
                case POLICY -> new PolicyCalls(context);
                case MAPPINGS -> new FileMappings(context, commands, files, mappingWatch);
                case SIDE_EFFECTS -> new HostSideEffects(context, usage);
                case EXIT -> new ThreadExits(context);
            };
            handlers.put(name, handler);
        }
        Results results = new Results(
                context, commands, signals, handlers, interruptedCalls, new FigureAnswers(context, usage, signals));
        return new Session(
                context, emptyPolls, results, tracing, signals, mail, usage, timers, handlers, forwarder, mappingWatch);
    }
}
