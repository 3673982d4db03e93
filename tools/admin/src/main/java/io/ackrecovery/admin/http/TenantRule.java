package io.ackrecovery.admin.http;

import io.ackrecovery.admin.internal.OnBehalfOf;
import io.ackrecovery.admin.recoveries.Answer;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.admin.recoveries.Request;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** How a route answers a caller that may read only some topics. See {@link TenantReads}. */
interface TenantRule {

    /**
     * Throws or fails with a {@link Refusal} if the caller lacks the right.
     *
     * @param api answers a request {@link OnBehalfOf} its caller, on the broker that the caller has named; never fails
     */
    CompletionStage<Answer> answer(Request request, String id, Function<Request, CompletionStage<Answer>> api);
}
