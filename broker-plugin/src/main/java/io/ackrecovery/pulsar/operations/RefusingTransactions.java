package io.ackrecovery.pulsar.operations;

import io.ackrecovery.admin.brokers.Brokers;
import io.ackrecovery.admin.hanging.EndCommand;
import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.EndReport;
import io.ackrecovery.admin.hanging.EndStep;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.hanging.HangingTransactions;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.RulingView;
import io.ackrecovery.admin.hanging.SearchProgress;
import io.ackrecovery.admin.recoveries.Caller;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.pulsar.brokers.BrokerDirectory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The routes of {@link Tool#HANGING} while it is off. They still list the brokers, which other commands need too. */
record RefusingTransactions(String broker, BrokerDirectory directory, Duration timeout, Refusal refusal)
        implements HangingTransactions {

    @Override
    public HangingReport report() {
        return HangingReport.withoutCheck(refusal.answer().error().orElseThrow());
    }

    @Override
    public CompletionStage<List<String>> brokers() {
        return directory.ids();
    }

    @Override
    public CompletionStage<String> locate(String id, Caller caller) {
        return directory.webUrl(id, ((BrokerCaller) caller).usesTls()).thenApply(url -> url + BrokerAdmin.API_BASE);
    }

    @Override
    public CompletionStage<HangingReport> look() {
        throw refusal;
    }

    @Override
    public RulingView rule(List<String> facts) {
        throw refusal;
    }

    @Override
    public CompletionStage<SearchProgress> search(String transaction) {
        throw refusal;
    }

    @Override
    public CompletionStage<Void> loadCoordinator(String transaction, boolean forCommit) {
        throw refusal;
    }

    @Override
    public CompletionStage<EndPreview> preview(String transaction, List<String> topics) {
        throw refusal;
    }

    @Override
    public CompletionStage<EndPreview> end(
            String transaction, List<String> topics, List<Participant> unlisted, boolean commit, boolean giveUp) {
        throw refusal;
    }

    @Override
    public CompletionStage<List<EndStep.Result>> steps(List<EndStep> steps) {
        throw refusal;
    }

    @Override
    public CompletionStage<EndReport> start(EndCommand command, String caller, Brokers brokers) {
        throw refusal;
    }

    @Override
    public CompletionStage<EndReport> progress(String id) {
        throw refusal;
    }
}
