package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the script of {@code bookie-values.yaml} decides. {@code BookieValuesIT} runs it on real bookies. */
@Timeout(60)
class BookieValuesTest {

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        BookieContainer.install(home, "pulsar", "echo start >> calls");
        BookieContainer.install(home, "hostname", "echo pod.example");
        BookieContainer.install(home, "sleep", "echo wait >> calls; echo b > list-rw; : > list-ro");
        BookieContainer.install(home, "bookkeeper", """
                if [ "$2" = recover ]; then echo "recover ${*:4}" >> calls; [ ! -e failing ]; exit; fi
                for id in $(cat "list$3"); do [ "$id" != fails ] || exit 1; echo "INFO BookieID:$id, IP:UNKNOWN"; done
                """);
        Files.createFile(home.resolve("calls"));
        Files.writeString(
                home.resolve("bookkeeper.conf"),
                "bookieId=a\nbookiePort=3181\njournalDirectories=journal\nledgerDirectories=ledgers\n");
        listed("a b", "b", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kept      | kept      |                                | start
            new       | new       |                                | start
            empty     | no-cookie |                                | start
            empty     | empty     |                                | recover --deleteCookie a; start
            kept      | empty     |                                | recover --deleteCookie a; start
            empty     | kept      |                                | recover a; recover --deleteCookie a; start
            kept      | kept      | ledgerDirectories=ledgers,led  | start
            kept      | empty     | indexDirectories=index         | start
            empty     | empty     | ledgerDirectories=${env:WHERE} | start
            """)
    void onlyALostVolumeIsRecovered(String journal, String ledgers, String setting, String calls) throws Exception {
        directory("journal", journal);
        directory("ledgers", ledgers);
        directory("led", "empty");
        directory("index", "kept");
        if (setting != null) {
            set(setting);
        }

        assertThat(run()).isEqualTo(calls);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ab b  | ''    | ''    | start
            a b   | a b   | ''    | wait; recover --deleteCookie a; start
            a b   | b     | a     | wait; recover --deleteCookie a; start
            a b c | b     | c     | recover --deleteCookie a; start
            a b c | b     | ''    | ''
            a b   | ''    | ''    | ''
            fails | b     | ''    | ''
            a b   | fails | b     | ''
            a b   | b     | fails | ''
            """)
    void itMustBeTheOnlyBookieThatIsDown(String cookies, String writable, String readOnly, String calls)
            throws Exception {
        directory("journal", "empty");
        directory("ledgers", "empty");
        listed(cookies, writable, readOnly);

        assertThat(run()).isEqualTo(calls);
    }

    @ParameterizedTest
    @CsvSource({
        "advertisedAddress=, pod.example:3181",
        "useShortHostName=true, pod:3181",
        "advertisedAddress=other.example, other.example:3181"
    })
    void theIdIsBookKeepers(String setting, String id) throws Exception {
        directory("journal", "empty");
        directory("ledgers", "empty");
        set("bookieId=");
        set(setting);
        listed(id + " b", "b", "");

        assertThat(run()).isEqualTo("recover --deleteCookie " + id + "; start");
    }

    @Test
    void aFailedRecoveryLeavesTheOtherVolumeAsItIs() throws Exception {
        directory("journal", "empty");
        directory("ledgers", "kept");
        Path mark = Files.createFile(home.resolve("ledgers/current/lastMark"));
        Files.createFile(home.resolve("failing"));

        assertThat(run()).isEqualTo("recover a");
        assertThat(mark).exists();
    }

    private void directory(String name, String state) throws IOException {
        Path current = Files.createDirectories(home.resolve(name).resolve(state.equals("new") ? "" : "current"));
        if (state.equals("kept")) {
            Files.writeString(current.resolve("VERSION"), "journalDir: \"journal\"\nledgerDirs: \"1\\tledgers\"\n");
        } else if (state.equals("no-cookie")) {
            Files.createFile(current.resolve("0.log"));
        }
    }

    private void set(String setting) throws IOException {
        Files.write(home.resolve("bookkeeper.conf"), List.of(setting), StandardOpenOption.APPEND);
    }

    private void listed(String cookies, String writable, String readOnly) throws IOException {
        Files.writeString(home.resolve("list-a"), cookies);
        Files.writeString(home.resolve("list-rw"), writable);
        Files.writeString(home.resolve("list-ro"), readOnly);
    }

    private String run() throws Exception {
        ProcessBuilder container = new ProcessBuilder(BookieContainer.command())
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("out").toFile());
        container.environment().put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
        container.start().waitFor();
        return String.join("; ", Files.readAllLines(home.resolve("calls")));
    }
}
