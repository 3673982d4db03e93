package io.ackrecovery.cli;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.admin.Description;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.commons.lang3.ClassUtils;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists what scripts and dashboards depend on. With the jars of a release, it prints {@code released/names.txt}. */
final class PublicNames {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Pattern LABEL = Pattern.compile("(?:ack_recovery_\\w+|error_type|le)=\"[^\"]*\"");
    private static final Map<String, String> DOCUMENTS = Map.of(
            "audit", "audit.AuditReport",
            "check", "check.CheckReport",
            "demo", "demo.DemoResult",
            "inspect", "inspect.InspectReport",
            "inspect-entry", "inspect.EntryReport",
            "inspect-partitions", "inspect.PartitionsReport",
            "simulate", "simulate.Comparison");

    private final SortedSet<String> names = new TreeSet<>();

    public static void main(String[] arguments) throws ClassNotFoundException {
        all().forEach(System.out::println);
    }

    static Collection<String> all() throws ClassNotFoundException {
        PublicNames found = new PublicNames();
        found.addCommand(AckRecovery.commandLine().getCommandSpec());
        for (Map.Entry<String, String> document : DOCUMENTS.entrySet()) {
            Class<?> type = Class.forName("io.ackrecovery.cli." + document.getValue());
            found.addJson("json " + document.getKey(), MAPPER.constructType(type));
        }
        // RoutesTest and ViewsTest compare this description with what is served.
        found.addApi("route", Description.ROOT.get("paths"));
        found.addApi("api", Description.ROOT.get("components"));
        found.addMetrics();
        return found.names;
    }

    private void addCommand(CommandSpec command) {
        String start = "flag " + command.qualifiedName() + " ";
        command.positionalParameters().forEach(parameter -> names.add(start + "argument " + parameter.index()));
        for (OptionSpec option : command.options()) {
            for (String name : option.names()) {
                names.add(start + name + (option.arity().max() > 0 ? " VALUE" : ""));
                if (option.completionCandidates() != null) {
                    option.completionCandidates()
                            .forEach(value -> names.add(start + name + " " + value.toLowerCase(Locale.ROOT)));
                }
            }
        }
        command.subcommands().values().forEach(subcommand -> addCommand(subcommand.getCommandSpec()));
    }

    private void addJson(String path, JavaType type) {
        BeanDescription bean = MAPPER.getSerializationConfig().introspect(type);
        if (type.isContainerType()) {
            addJson(path + (type.isMapLikeType() ? ".*" : "[]"), type.getContentType());
        } else if (type.isEnumType()) {
            for (Object constant : type.getRawClass().getEnumConstants()) {
                names.add(path + " " + MAPPER.convertValue(constant, String.class));
            }
        } else if (bean.findJsonValueAccessor() != null) {
            addJson(path, bean.findJsonValueAccessor().getType());
        } else if (type.isRecordType()) {
            bean.findProperties().forEach(field -> addJson(path + "." + field.getName(), field.getPrimaryType()));
        } else {
            Class<?> boxed = ClassUtils.primitiveToWrapper(type.getRawClass());
            names.add(path + " " + (Number.class.isAssignableFrom(boxed) ? "Number" : boxed.getSimpleName()));
        }
    }

    private void addApi(String path, JsonNode node) {
        if (node.isArray()) {
            node.forEach(item -> addApi((path + " " + item.path("name").asText()).strip(), item));
        } else if (node.isValueNode()) {
            names.add(path + " " + node.asText());
        }
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            if (field.getValue().isContainerNode()
                    || Set.of("type", "in", "$ref").contains(field.getKey())) {
                addApi(path + " " + field.getKey(), field.getValue());
            } else if (node.size() == 1) {
                names.add(path);
            }
        }
    }

    private void addMetrics() {
        try (PrometheusText text = new PrometheusText();
                RecoveryMetrics metrics = RecoveryMetrics.create(text.meter())) {
            metrics.attemptFailed(
                    "a", 1, RecoveryPhase.OPENING, new IllegalStateException(), new Verdict.Restart(Duration.ZERO));
            metrics.ended("a", new Outcome.Complete("a", Progress.NONE), 1, Duration.ofSeconds(1));
            for (String line : text.get().lines().toList()) {
                if (line.startsWith("# TYPE ack_recovery")) {
                    names.add(line.replace("# TYPE", "metric"));
                }
                LABEL.matcher(line)
                        .results()
                        .forEach(label -> names.add("metric " + line.replaceAll("\\{.*", " ") + label.group()));
            }
        }
    }
}
