package io.ackrecovery.lines.extensions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.lines.fixtures.Release;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/** The extensions that users install as a NAR. Their interfaces differ between releases, so the test compiles them. */
enum Archive {
    INTERCEPTOR("RequestPolicy", "brokerInterceptorsDirectory", "broker_interceptor.yml", "interceptorClass"),
    ENTRY_FILTER("SpamFilter", "entryFiltersDirectory", "entry_filter.yml", "entryFilterClass"),
    PROTOCOL_HANDLER("NumberProtocol", "protocolHandlerDirectory", "pulsar-protocol-handler.yml", "handlerClass"),
    SERVLET("EchoServlet", "additionalServletDirectory", "additional_servlet.yml", "additionalServletClass");

    private static final Path SOURCES = Path.of("../src/test/archives");

    /** The name of the class, and that of the extension in broker.conf. */
    final String extension;

    final String folderSetting;
    private final String definition;
    private final String classKey;

    Archive(String extension, String folderSetting, String definition, String classKey) {
        this.extension = extension;
        this.folderSetting = folderSetting;
        this.definition = definition;
        this.classKey = classKey;
    }

    /** Returns the new folder in {@code home} that has the archive. */
    Path install(Path home) throws IOException {
        Path classes = compile(Files.createTempDirectory(home, "classes"));
        Path folder = Files.createDirectory(home.resolve(folderSetting));
        try (JarOutputStream nar = new JarOutputStream(Files.newOutputStream(folder.resolve(extension + ".nar")));
                Stream<Path> files = Files.list(classes)) {
            nar.putNextEntry(new JarEntry("META-INF/services/" + definition));
            nar.write("name: %s\n%s: example.%s\n"
                    .formatted(extension, classKey, extension)
                    .getBytes(UTF_8));
            for (Path file : files.toList()) {
                nar.putNextEntry(new JarEntry("example/" + file.getFileName()));
                Files.copy(file, nar);
            }
        }
        return folder;
    }

    private Path compile(Path folder) throws IOException {
        String source = Files.readString(SOURCES.resolve(extension + ".java"));
        if (Release.asksServletsForAJettyHolder()) {
            source = source.replace("// Jetty 9:", "");
        }
        if (this == INTERCEPTOR && Release.interceptsJakartaRequests()) {
            source = source.replace("javax.servlet", "jakarta.servlet");
        }
        Path file = Files.writeString(folder.resolve(extension + ".java"), source);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        errors,
                        errors,
                        "-proc:none",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "-d",
                        folder.toString(),
                        file.toString());
        assertThat(code).as("%s", errors.toString(UTF_8)).isZero();
        return folder.resolve("example");
    }
}
