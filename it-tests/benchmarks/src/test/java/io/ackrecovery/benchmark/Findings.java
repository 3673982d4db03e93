package io.ackrecovery.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The results of a benchmark. They are printed at once, and written as JSON at the end if there is the option {@code --json FILE}. */
final class Findings {

    private final Options options;
    private final List<Map<String, Object>> cases = new ArrayList<>();

    Findings(Options options) {
        this.options = options;
    }

    /** @param figures results by name; they are rounded */
    void add(String name, Map<String, Double> figures) {
        add(name, figures, Map.of());
    }

    /** @param series more results by name, which are not printed */
    void add(String name, Map<String, Double> figures, Map<String, List<Double>> series) {
        Map<String, Object> found = new LinkedHashMap<>();
        found.put("case", name);
        figures.forEach((figure, value) -> found.put(figure, rounded(value)));
        series.forEach((figure, values) ->
                found.put(figure, values.stream().map(Findings::rounded).toList()));
        found.put("loadAverage", ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        cases.add(found);
        StringBuilder line = new StringBuilder(name);
        figures.forEach(
                (figure, value) -> line.append("  ").append(figure).append(' ').append(text(value)));
        System.out.println(line);
    }

    private static double rounded(double value) {
        double unit = Math.abs(value) >= 100 ? 1 : 1000;
        return Math.round(value * unit) / unit;
    }

    private static String text(double value) {
        return Math.abs(value) >= 100 ? String.format("%,.0f", value) : String.format("%.2f", value);
    }

    void write() throws IOException {
        String file = options.text("--json", "");
        if (file.isEmpty()) {
            return;
        }
        Map<String, Object> document = new LinkedHashMap<>();
        document.put("command", options.command());
        document.put("processors", Runtime.getRuntime().availableProcessors());
        document.put("cases", cases);
        new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT).writeValue(new File(file), document);
        System.out.println("results written to " + file);
    }
}
