package io.ackrecovery.peer;

final class CurrentTest {

    private CurrentTest() {}

    /** Whether this thread runs the test method of that name. */
    static boolean is(String method) {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
    }
}
