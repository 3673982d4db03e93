package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The contract of the port for the owner of a log, tested for every implementation. */
public abstract class PendingAckLogContract extends PendingAckReadContract {

    protected void trim(PendingAckLog log, LogPosition upTo) {
        Answers.of(log.trim(upTo));
    }

    @Test
    void aTrimmedLogStartsAfterTheTrimPosition() {
        List<LogPosition> written = write(3, 10);
        PendingAckLog log = open();
        trim(log, written.get(14));
        close(log);

        PendingAckLog reopened = open();

        assertThat(reopened.first()).isEqualTo(written.get(15));
        assertThat(reopened.size()).isEqualTo(15);
        assertThat(Answers.positions(Answers.readAll(reopened))).isEqualTo(written.subList(15, 30));
        close(reopened);
    }

    @Test
    void ignoresATrimBelowAnEarlierOne() {
        List<LogPosition> written = write(1, 10);
        PendingAckLog log = open();

        trim(log, written.get(5));
        trim(log, written.get(5));
        trim(log, written.get(2));
        close(log);

        PendingAckLog reopened = open();
        assertThat(reopened.first()).isEqualTo(written.get(6));
        close(reopened);
    }

    @Test
    void aLogTrimmedToItsEndIsEmpty() {
        List<LogPosition> written = write(2, 5);
        PendingAckLog log = open();
        trim(log, written.get(9));
        close(log);

        PendingAckLog reopened = open();

        assertThat(reopened.size()).isZero();
        assertThat(reopened.end()).isLessThan(reopened.first());
        assertThat(Answers.readAll(reopened)).isEmpty();
        close(reopened);
    }

    @Test
    void anotherOwnerFencesThePreviousOne() {
        write(1, 5);
        PendingAckLog log = open();
        Answers.of(log.confirmOwned());

        PendingAckLog other = Answers.of(logsOfAnotherOwner().open(name, Set.of()));

        Answers.failure(log.confirmOwned(), LogFenced.class);
        Answers.of(other.confirmOwned());
        close(other);
        log.close();
    }

    @Test
    void keepsApprovedGapsForLaterOwnersUntilTrimmed() {
        List<LogPosition> written = write(3, 10);
        ApprovedGaps entry = new ApprovedGaps(Set.of(), Set.of(written.get(3)));
        ApprovedGaps ledger = new ApprovedGaps(Set.of(written.get(10).ledgerId()), Set.of());
        PendingAckLog log = open();
        assertThat(log.approved()).isEqualTo(ApprovedGaps.NONE);

        Answers.of(log.approve(entry));
        Answers.of(log.approve(ledger));

        assertThat(log.approved()).isEqualTo(entry.and(ledger));
        close(log);
        PendingAckLog next = Answers.of(logsOfAnotherOwner().open(name, Set.of()));
        assertThat(next.approved()).isEqualTo(entry.and(ledger));
        trim(next, written.get(12));
        assertThat(next.approved()).isEqualTo(ledger);
        trim(next, written.get(25));
        assertThat(next.approved()).isEqualTo(ApprovedGaps.NONE);
        close(next);
    }

    @Test
    void aFencedOwnerCannotApproveGaps() {
        write(1, 5);
        PendingAckLog log = open();
        PendingAckLog other = Answers.of(logsOfAnotherOwner().open(name, Set.of()));

        Answers.failure(log.approve(new ApprovedGaps(Set.of(1L), Set.of())), LogFenced.class);

        assertThat(other.approved()).isEqualTo(ApprovedGaps.NONE);
        close(other);
        log.close();
    }

    @Test
    void skipsALedgerThatIsTrimmedDuringTheReplay() {
        List<LogPosition> written = write(3, 10);
        PendingAckLog log = open();
        trim(log, written.get(12));

        List<LogPosition> read = Answers.positions(Answers.readAll(log, log.first(), 100));

        assertThat(read).containsAll(written.subList(13, 30)).isSorted();
        close(log);
    }
}
