package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;

import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkingLogsTest {

    private final WorkingLogs working = new WorkingLogs();
    private final TestInbox<BrokerLogs.Command> parent = TestInbox.create();

    @Test
    void aLateUnloadLeavesTheNextLoadAlone() {
        LoadRequest first = add("a");
        LoadRequest second = add("a");

        working.remove("a", first);
        working.handOverTo(parent.getRef());
        working.remove("a", second);

        assertThat(parent.getAllReceived()).containsExactly(new BrokerLogs.Adopt("a", second, null));
        assertThat(working.findAdopted("a")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "5,1", "3,3", "9,9"})
    void pagesListEachLogOnce(int limit, int limitOfSupervisor) {
        List.of("a", "c", "f", "g").forEach(this::add);
        working.handOverTo(parent.getRef());
        NavigableSet<String> supervised = new TreeSet<>(List.of("b", "d", "e"));
        supervised.forEach(this::add);

        List<String> listed = new ArrayList<>();
        SupervisorStatus page;
        do {
            String after = listed.isEmpty() ? "" : listed.get(listed.size() - 1);
            Set<String> rest = supervised.tailSet(after, false);
            List<RecoveryStatus> own = rest.stream()
                    .limit(limitOfSupervisor)
                    .map(id -> new RecoveryStatus(
                            id, RecoveryPhase.RECOVERED, 1, null, List.of(), null, null, null, false, false))
                    .toList();
            page = working.withAdopted(
                    new SupervisorStatus(
                            own, 3, Map.of(RecoveryPhase.RECOVERED, 3), null, 0, 0, 0, 0, rest.size() > own.size()),
                    after,
                    limit);
            page.recoveries().forEach(status -> listed.add(status.id()));
        } while (page.more());

        assertThat(listed).containsExactly("a", "b", "c", "d", "e", "f", "g");
        assertThat(page.total()).isEqualTo(7);
        assertThat(page.byPhase()).containsEntry(RecoveryPhase.RECOVERED, 7);
    }

    private LoadRequest add(String name) {
        LoadRequest load = mock(LoadRequest.class);
        working.add(name, load, null, null, List.of());
        return load;
    }
}
