package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import java.util.List;

/** @deprecated use {@link io.ackrecovery.supervisor.status.Outcome}, whose records implement these types */
@Deprecated
public interface Outcome {

    String id();

    interface Complete extends Outcome {
        Progress progress();
    }

    interface Partial extends Outcome {
        Progress progress();

        List<Gap> gaps();

        Throwable cause();
    }

    interface Stopped extends Outcome {
        Progress progress();

        List<Gap> gaps();

        Throwable cause();
    }

    interface Closed extends Outcome {}

    interface Refused extends Outcome {
        String reason();
    }
}
