package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OrphansTest {

    private static final Duration QUIET = Duration.ofMinutes(1);

    private long now;
    private final Orphans orphans = new Orphans(() -> now, QUIET);
    private final List<String> reloaded = new ArrayList<>();

    @Test
    void allBlockedLogsAreReloadedAtOnce() {
        LoadRequest broken = mock(LoadRequest.class);
        when(broken.reloadAfterCrash()).thenThrow(new IllegalStateException());
        orphans.beginQuietPeriod();
        List.of(load("a"), broken, load("b")).forEach(orphans::addBlocked);

        orphans.reload(true);
        orphans.reload(true);

        assertThat(reloaded).containsExactly("a", "b");
    }

    @Test
    void logsInUseAreReloadedOneByOneUnlessTheStorageFails() {
        orphans.addInUse("unloaded", mock(LoadRequest.class));
        orphans.addInUse("a", load("a"));
        orphans.addInUse("b", load("b"));
        now += QUIET.toNanos();

        orphans.reload(false);
        orphans.reload(true);
        assertThat(reloaded).containsExactly("a");
        orphans.reload(false);
        assertThat(reloaded).containsExactly("a", "b");
    }

    @Test
    void repeatedCrashesDisturbNoLogInUse() {
        orphans.addInUse("a", load("a"));
        for (int crash = 0; crash < 3; crash++) {
            now += QUIET.toNanos() - 1;
            orphans.reload(false);
            orphans.beginQuietPeriod();
        }

        assertThat(reloaded).isEmpty();
    }

    @Test
    void aHandleThatAsksAgainNeedsNoReload() {
        LoadRequest handle = load("handle");
        when(handle.isUntouched()).thenReturn(true);

        orphans.interrupt("handle", handle);
        orphans.interrupt("coordinator", load("coordinator"));
        orphans.reload(false);

        verify(handle).failed(any());
        assertThat(reloaded).containsExactly("coordinator");
    }

    private LoadRequest load(String name) {
        LoadRequest load = mock(LoadRequest.class);
        when(load.reloadAfterCrash()).thenAnswer(call -> reloaded.add(name));
        return load;
    }
}
