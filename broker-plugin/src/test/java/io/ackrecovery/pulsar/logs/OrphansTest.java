package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrphansTest {

    private final Orphans orphans = new Orphans();
    private final List<String> reloaded = new ArrayList<>();

    @Test
    void allBlockedLogsAreReloadedAtOnce() {
        LoadRequest broken = load("broken");
        doThrow(new IllegalStateException()).when(broken).reloadAfterCrash();
        List.of(load("a"), broken, load("b")).forEach(orphans::addBlocked);

        orphans.reload();
        orphans.reload();

        assertThat(reloaded).containsExactly("a", "b");
    }

    @Test
    void aHandleThatAsksAgainNeedsNoReload() {
        LoadRequest handle = load("handle");
        when(handle.isUntouched()).thenReturn(true);

        orphans.interrupt("handle", handle);
        orphans.interrupt("coordinator", load("coordinator"));
        orphans.reload();

        verify(handle).failed(any());
        assertThat(reloaded).containsExactly("coordinator");
    }

    private LoadRequest load(String name) {
        LoadRequest load = mock(LoadRequest.class);
        when(load.calls()).thenReturn(new OwnerCalls(name, Runnable::run));
        doAnswer(call -> reloaded.add(name)).when(load).reloadAfterCrash();
        return load;
    }
}
