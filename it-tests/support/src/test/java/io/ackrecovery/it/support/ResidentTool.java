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
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/**
 * A process that runs one command of {@code pulsar-admin} or {@code ack-recovery} after the other, for {@link Residents}. Only
 * that tool is on its class path. It prints its port, and ends with its standard input, or if a caller leaves during a command.
 *
 * <p>Each field ends with a zero byte. A request has the caller's folder, the number of arguments, and these. A field of the
 * answer begins with 1 for standard output, 2 for standard error, or x for the exit code.
 */
final class ResidentTool {

    static final String ADMIN = "org.apache.pulsar.admin.cli.PulsarAdminTool";
    static final String CLI = "io.ackrecovery.cli.AckRecovery";

    /** That of a new JVM's arguments and output. */
    private static final Charset LOCALE = Charset.forName(System.getProperty("native.encoding"));

    private static volatile OutputStream answer = OutputStream.nullOutputStream();

    /** Building all commands of pulsar-admin takes longer than running one, so it serves its folder again. */
    private static Object adminTool;

    private static Properties adminConf;

    private ResidentTool() {}

    /** Takes {@link #ADMIN} or {@link #CLI}. */
    public static void main(String[] tool) throws Exception {
        haltAtTheEndOf(System.in, new CompletableFuture<>());
        try (ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            System.out.println(server.getLocalPort());
            System.setOut(fields('1'));
            System.setErr(fields('2'));
            while (true) {
                try (Socket caller = server.accept()) {
                    caller.setTcpNoDelay(true);
                    answer = caller.getOutputStream();
                    serve(Class.forName(tool[0]), new BufferedInputStream(caller.getInputStream()));
                    answer = OutputStream.nullOutputStream();
                }
            }
        }
    }

    private static void serve(Class<?> tool, InputStream request) throws Exception {
        Path folder = Path.of(field(request));
        String[] arguments = new String[Integer.parseInt(field(request))];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = field(request);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        haltAtTheEndOf(request, done);
        int exitCode = tool.getName().equals(ADMIN) ? runAdmin(tool, folder, arguments) : runCli(tool, arguments);
        System.out.flush();
        System.err.flush();
        done.complete(null);
        fields('x').append(Integer.toString(exitCode)).flush();
    }

    /** These two do what the tool's main method does before it ends the JVM. */
    private static int runCli(Class<?> type, String[] arguments) throws ReflectiveOperationException {
        Method prepare = type.getDeclaredMethod("prepareJvm");
        prepare.setAccessible(true);
        prepare.invoke(null);
        return (Integer) type.getMethod("run", String[].class).invoke(null, (Object) arguments);
    }

    private static int runAdmin(Class<?> type, Path folder, String[] arguments) throws Exception {
        Properties conf = new Properties();
        try (InputStream file = Files.newInputStream(folder.resolve("client.conf"))) {
            conf.load(file);
        }
        conf.setProperty(
                "cliExtensionsDirectory", folder.resolve("cliextensions").toString());
        Object tool = conf.equals(adminConf)
                ? adminTool
                : type.getConstructor(Properties.class).newInstance(conf.clone());
        // Pulsar's own commands and options keep state.
        boolean isOurs = arguments.length > 0 && arguments[0].equals("ack-recovery");
        adminTool = tool;
        adminConf = isOurs ? conf : null;
        Method run = type.getDeclaredMethod("run", String[].class);
        run.setAccessible(true);
        boolean succeeded = (Boolean) run.invoke(tool, (Object) arguments);
        Object supplier = Interception.field(type, "pulsarAdminSupplier", tool);
        if (Interception.field(supplier.getClass(), "admin", supplier) instanceof AutoCloseable admin) {
            admin.close();
            Interception.setField(supplier.getClass(), "admin", supplier, null);
        }
        return succeeded ? 0 : 1;
    }

    private static String field(InputStream request) throws IOException {
        ByteArrayOutputStream field = new ByteArrayOutputStream();
        for (int next = request.read(); next != 0; next = request.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            field.write(next);
        }
        return field.toString(LOCALE);
    }

    private static PrintStream fields(char kind) {
        OutputStream untilFlushed = new ByteArrayOutputStream() {
            @Override
            public synchronized void flush() throws IOException {
                if (size() > 0) {
                    answer.write((kind + toString(LOCALE) + '\0').getBytes(LOCALE));
                    reset();
                }
            }
        };
        return new PrintStream(untilFlushed, true, LOCALE);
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
