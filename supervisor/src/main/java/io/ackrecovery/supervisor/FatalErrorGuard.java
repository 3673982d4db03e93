package io.ackrecovery.supervisor;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.BehaviorInterceptor;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Limits a fatal error to the recovery that throws it. Without this, Pekko terminates the whole actor system on an {@link
 * OutOfMemoryError}, a {@link StackOverflowError} or a {@link LinkageError}.
 */
final class FatalErrorGuard extends BehaviorInterceptor<Object, Object> {

    private static final FatalErrorGuard INSTANCE = new FatalErrorGuard();

    private FatalErrorGuard() {
        super(Object.class);
    }

    // Intercepts all messages: a recovery may also send itself messages of private types.
    @SuppressWarnings("unchecked")
    static Behavior<RecoveryCommand> of(Behavior<RecoveryCommand> recovery) {
        return Behaviors.intercept(() -> INSTANCE, (Behavior<Object>) (Behavior<?>) recovery)
                .narrow();
    }

    @Override
    public Behavior<Object> aroundStart(TypedActorContext<Object> context, PreStartTarget<Object> target) {
        try {
            return target.start(context);
        } catch (Exception | Error thrown) {
            // Pekko does not tell a parent why its child has failed to start, so the child fails at its first command.
            return Behaviors.receiveMessage(command -> {
                throw thrown;
            });
        }
    }

    @Override
    public Behavior<Object> aroundReceive(
            TypedActorContext<Object> context, Object message, ReceiveTarget<Object> target) {
        try {
            return target.apply(context, message);
        } catch (VirtualMachineError | LinkageError fatal) {
            throw new Caught(fatal);
        }
    }

    @Override
    public Behavior<Object> aroundSignal(
            TypedActorContext<Object> context, Signal signal, SignalTarget<Object> target) {
        try {
            return target.apply(context, signal);
        } catch (VirtualMachineError | LinkageError fatal) {
            throw new Caught(fatal);
        }
    }

    /** Carries to the supervisor what Pekko may take for fatal. */
    static final class Caught extends RuntimeException {
        private static final long serialVersionUID = 1;

        Caught(Throwable fatal) {
            super(null, fatal, false, false);
        }

        Throwable error() {
            return getCause();
        }
    }
}
