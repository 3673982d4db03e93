package io.ackrecovery.it.support;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/**
 * A process that runs one command of {@code pulsar-admin} after the other, for {@link OperatorShell}. Only Pulsar's tools
 * are on its class path. It prints its port, and ends with its standard input, or if a caller leaves during a command.
 *
 * <p>Each field ends with a zero byte. A request has the caller's folder, the number of arguments, and these. A field of the
 * answer begins with 1 for standard output, 2 for standard error, or x for the exit code.
 */
final class ResidentAdmin {

    private ResidentAdmin() {}

    public static void main(String[] none) throws Exception {
        haltAtTheEndOf(System.in, new CompletableFuture<>());
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            System.out.println(server.getLocalPort());
            while (true) {
                try (Socket caller = server.accept()) {
                    caller.setTcpNoDelay(true);
                    answer(new BufferedInputStream(caller.getInputStream()), caller.getOutputStream());
                }
            }
        }
    }

    private static void answer(InputStream request, OutputStream answer) throws Exception {
        Path folder = Path.of(field(request));
        String[] arguments = new String[Integer.parseInt(field(request))];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = field(request);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        haltAtTheEndOf(request, done);
        System.setOut(fields('1', answer));
        System.setErr(fields('2', answer));
        int exitCode = run(folder, arguments) ? 0 : 1;
        System.out.flush();
        System.err.flush();
        done.complete(null);
        fields('x', answer).append(Integer.toString(exitCode)).flush();
    }

    /** What the tool's main method does before it ends the JVM. */
    private static boolean run(Path folder, String[] arguments) throws Exception {
        Properties conf = new Properties();
        try (InputStream file = Files.newInputStream(folder.resolve("client.conf"))) {
            conf.load(file);
        }
        conf.setProperty("cliExtensionsDirectory", folder.resolve("cliextensions").toString());
        Class<?> type = Class.forName("org.apache.pulsar.admin.cli.PulsarAdminTool");
        Object tool = type.getConstructor(Properties.class).newInstance(conf);
        Method run = type.getDeclaredMethod("run", String[].class);
        run.setAccessible(true);
        boolean succeeded = (Boolean) run.invoke(tool, (Object) arguments);
        Object supplier = Interception.field(type, "pulsarAdminSupplier", tool);
        if (Interception.field(supplier.getClass(), "admin", supplier) instanceof AutoCloseable admin) {
            admin.close();
        }
        return succeeded;
    }

    /** Like a JVM in an ASCII locale, this replaces other bytes. */
    private static String field(InputStream request) throws IOException {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        for (int next = request.read(); next != 0; next = request.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            field.write(next);
        }
        return field.toString(StandardCharsets.US_ASCII);
    }

    private static PrintStream fields(char kind, OutputStream answer) {
        OutputStream untilFlushed = new ByteArrayOutputStream() {
            @Override
            public synchronized void flush() throws IOException {
                if (size() > 0) {
                    answer.write((kind + toString(StandardCharsets.US_ASCII) + '\0').getBytes(StandardCharsets.US_ASCII));
                    reset();
                }
            }
        };
        return new PrintStream(untilFlushed, true, StandardCharsets.US_ASCII);
    }

    private static void haltAtTheEndOf(InputStream input, CompletableFuture<Void> unless) {
        Thread watch = new Thread(() -> {
            try {
                input.transferTo(OutputStream.nullOutputStream());
            } catch (IOException closed) {
                // Also an end.
            }
            if (!unless.isDone()) {
                Runtime.getRuntime().halt(1);
            }
        });
        watch.setDaemon(true);
        watch.start();
    }
}
