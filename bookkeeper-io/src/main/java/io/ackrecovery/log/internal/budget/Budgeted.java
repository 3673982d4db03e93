package io.ackrecovery.log.internal.budget;

import java.util.Optional;

/** A log whose reads can be kept within a {@link ReadBudget}. */
public interface Budgeted {

    /** Internal, and no part of the API. Empty if the log has no budget. */
    Optional<Account> budgetAccount();

    /** A log that a replay can read in turn with another view of the same ledgers. */
    interface View extends Budgeted {

        /** Internal, and no part of the API. Uses the memory of that view. Only before the first read of both. */
        void joinBudgetOf(View other);
    }

    static Optional<Account> accountOf(Object log) {
        return log instanceof Budgeted budgeted ? budgeted.budgetAccount() : Optional.empty();
    }
}
