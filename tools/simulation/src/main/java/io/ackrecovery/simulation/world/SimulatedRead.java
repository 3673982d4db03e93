package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.simulation.Disaster.CorruptCopy;
import io.ackrecovery.simulation.world.Network.Response;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** One read of consecutive entries from the simulated bookies. Weighs the replies of the copies as the product does. */
final class SimulatedRead implements Read.OfLedger {
    private final World world;
    private final CallSite site;

    /** The deciding reply for each entry so far. Any reply outweighs the initial one. */
    private final Reply[] replies;

    SimulatedRead(World world, CallSite site) {
        this.world = world;
        this.site = site;
        replies = new Reply[site.log().inLedgerFrom(site.from(), site.asked())];
        Arrays.fill(replies, Reply.NO_LEDGER);
    }

    /** The reply for the first entry that has not arrived; {@code INTACT} if all have. */
    Reply outcome() {
        return Arrays.stream(replies)
                .filter(reply -> reply != Reply.INTACT)
                .findFirst()
                .orElse(Reply.INTACT);
    }

    @Override
    public long ledger() {
        return site.from().ledgerId();
    }

    @Override
    public List<String> copies() {
        return world.bookies().copiesOf(ledger());
    }

    @Override
    public Request requestTo(String copy) {
        int entries = replies.length;
        return new Request(
                entries,
                0,
                entries,
                onResponse ->
                        world.network().request(site, copy, entries).thenApply(response -> receive(copy, response)));
    }

    @Override
    public CompletionStage<Result> probe(String copy) {
        return world.network()
                .request(site, copy, 1)
                .thenApply(response -> response == Response.SERVED ? Result.INCOMPLETE : receive(copy, response));
    }

    private Result receive(String copy, Response response) {
        for (int offset = 0; offset < replies.length; offset++) {
            LogPosition entry = new LogPosition(ledger(), site.from().entryId() + offset);
            Reply reply = response.reply(world.bookies().copyOn(copy, entry));
            if (reply == Reply.WRONG_DIGEST) {
                world.unfired()
                        .onMet(
                                CorruptCopy.class,
                                corrupt -> world.log(corrupt.log())
                                        .at(corrupt.where())
                                        .equals(entry));
            }
            if (reply.outweighs(replies[offset])) {
                replies[offset] = reply;
            }
        }
        return response == Response.SERVED && outcome() != Reply.INTACT ? Result.INCOMPLETE : response.result;
    }
}
