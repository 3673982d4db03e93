package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Compatibility;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.compat.UnsupportedPulsar;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.configuration.PulsarConfigurationLoader;

/**
 * Makes the checks of a starting broker, without a broker or any connection. {@code ack-recovery check} runs it on the
 * class path of an installation, and reads the lines {@code ack-recovery-check STATUS MESSAGE} up to the status "end".
 */
final class InstallationCheck {

    private static final String FEATURES = "io.ackrecovery.pulsar.runtime.ActiveFeatures";

    private final ServiceConfiguration conf;
    private final PrintStream out;

    /** Keeps the plug-in's classes, which would otherwise be unpacked for each check. */
    private final ClassLoader plugin = PluginClasses.loader();

    private InstallationCheck(ServiceConfiguration conf, PrintStream out) {
        this.conf = conf;
        this.out = out;
    }

    /** Takes the path of broker.conf. Relative paths in it start at the working directory. */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        ServiceConfiguration conf;
        try {
            conf = PulsarConfigurationLoader.create(arguments[0], ServiceConfiguration.class);
        } catch (IOException | RuntimeException unreadable) {
            throw new IllegalArgumentException("Cannot load " + arguments[0] + ": " + unreadable.getMessage());
        }
        new InstallationCheck(conf, out).run();
        print(out, "end", "");
        System.exit(0);
    }

    private void run() {
        if (!conf.isTransactionCoordinatorEnabled()) {
            print(out, "error", "The broker would not load the plug-in: set transactionCoordinatorEnabled=true");
        }
        Stream.of(Provider.values()).forEach(this::checkProvider);
        if (Stream.of(Provider.values()).noneMatch(provider -> provider.isOurs(conf))) {
            print(out, "error", "No provider is the plug-in's: set at least one");
        }
        if (!UnsupportedPulsar.isSupported(PulsarVersion.getVersion())) {
            print(out, "warning", "Pulsar " + PulsarVersion.getVersion() + " is not a supported release");
        }
        checkSettings();
        checkServlet();
    }

    private void checkProvider(Provider provider) {
        String name = provider.configuredClass(conf);
        String remedy = "set " + provider.key() + "=" + provider.ownClass();
        try {
            Class<?> type = Class.forName(name, false, getClass().getClassLoader());
            if (!provider.isOurs(conf)) {
                // One of our other providers would not fit the broker's interface.
                print(
                        out,
                        name.startsWith("io.ackrecovery.") ? "error" : "off",
                        "No supervised " + provider.recovery() + ": " + remedy);
                return;
            }
            type.getConstructor().newInstance();
            print(
                    out,
                    "ok",
                    "Pulsar " + PulsarVersion.getVersion() + " has all members for the " + provider.recovery());
            if (!provider.isActive(conf)) {
                print(out, "warning", "No supervised " + provider.recovery() + " with brokerEntryPayloadProcessors");
            }
            Compatibility.ofBroker()
                    .unsupportedParts(provider.recovery())
                    .forEach(part -> print(out, "warning", "No " + part));
        } catch (InvocationTargetException refused) {
            print(out, "error", ExceptionUtils.getMessage(refused.getCause()));
        } catch (ReflectiveOperationException | LinkageError missing) {
            print(out, "error", "Cannot load " + name + " (" + missing + "): " + remedy);
        }
    }

    @SuppressWarnings("unchecked") // The plug-in's class is not known here.
    private void checkSettings() {
        try {
            Object features = plugin.loadClass(FEATURES).getConstructor().newInstance();
            String active = ((BiFunction<ServiceConfiguration, Consumer<String>, String>) features)
                    .apply(conf, warning -> print(out, "warning", warning));
            print(out, "ok", "Settings: " + active);
        } catch (IllegalArgumentException invalid) {
            print(out, "error", "Invalid setting: " + invalid.getMessage());
        } catch (ReflectiveOperationException | LinkageError broken) {
            print(out, "error", "Cannot check the settings: " + broken);
        }
    }

    private void checkServlet() {
        Properties properties = conf.getProperties();
        String folder = properties.getProperty("additionalServletDirectory", "");
        String[] archives = new File(folder).list((parent, name) -> name.matches("ack-recovery.*\\.nar"));
        List<String> servlets =
                List.of(properties.getProperty("additionalServlets", "").split(","));
        if (servlets.stream().map(String::strip).noneMatch("ack-recovery"::equals)) {
            print(out, "off", "No admin API or dashboard: add ack-recovery to additionalServlets");
        } else if (!servlets.contains("ack-recovery")) {
            print(out, "error", "Pulsar takes spaces in additionalServlets as part of a name: remove them");
        } else if (!Provider.SUBSCRIPTIONS.isOurs(conf)) {
            print(out, "error", "The admin API needs the plug-in as " + Provider.SUBSCRIPTIONS.key());
        } else if (archives == null || archives.length == 0) {
            print(out, "error", "additionalServletDirectory=" + folder + " lacks the servlet archive: copy it there");
        } else {
            print(out, "ok", "The admin API is installed");
        }
    }

    private static void print(PrintStream out, String status, String message) {
        out.println("ack-recovery-check " + status + " " + message.replaceAll("\\p{Cc}+", " "));
    }
}
