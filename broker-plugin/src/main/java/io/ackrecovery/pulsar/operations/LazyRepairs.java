package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.internal.Repairs;
import io.ackrecovery.admin.recoveries.Request;
import java.util.concurrent.CompletionStage;

/** The routes of {@link Tool#REPAIR}. */
record LazyRepairs(LazyTool<Repairs> tool) implements Repairs {

    @Override
    public CompletionStage<?> start(Request request, Brokers brokers) {
        return tool.call(started -> started.start(request, brokers));
    }

    @Override
    public CompletionStage<?> progress(Request request, String id) {
        return tool.call(started -> started.progress(request, id));
    }

    @Override
    public CompletionStage<?> facts(Request request) {
        return tool.call(started -> started.facts(request));
    }

    @Override
    public CompletionStage<?> unload(Request request) {
        return tool.call(started -> started.unload(request));
    }

    @Override
    public CompletionStage<?> resume(Request request) {
        return tool.call(started -> started.resume(request));
    }
}
