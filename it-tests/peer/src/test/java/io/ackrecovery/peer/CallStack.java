package io.ackrecovery.peer;

final class CallStack {

    private CallStack() {}

    /** Whether this thread runs the test method of that name. */
    static boolean has(String method) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
    }
}
