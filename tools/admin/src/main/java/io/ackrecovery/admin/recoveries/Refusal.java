package io.ackrecovery.admin.recoveries;

/** Thrown to answer a request with an error: a status of at least 400 and one sentence that says what is wrong. */
public final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Answer answer;

    public Refusal(int status, String error) {
        this(Answer.error(status, error));
    }

    public Refusal(Answer answer) {
        super(answer.error().orElse(null), null, false, false);
        this.answer = answer;
    }

    public Answer answer() {
        return answer;
    }
}
