package io.ackrecovery.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws the charts of the documentation from the results of benchmarks. Their white background is readable on a dark page too. */
final class Charts {

    /** Results of {@code bin/benchmark outage}. */
    static final String OUTAGE = "bookie-outage";

    /** Results of {@code bin/fault-test}. */
    static final String FAULTS = "faults";

    private static final String TEXT = "#1f2733";
    private static final String MUTED = "#5b6675";
    private static final String GRID = "#d5dbe3";
    private static final String STOCK = "#8a94a3";
    private static final String OURS = "#2563b8";

    private static final int WIDTH = 760;
    private static final int LEFT = 60;
    private static final int TOP = 80;
    private static final int PLOT_WIDTH = 670;
    private static final int PLOT_HEIGHT = 220;

    private final StringBuilder svg = new StringBuilder();

    private Charts() {}

    /** Draws the charts for the JSON files in this folder. */
    static void draw(Path folder) throws IOException {
        for (String name : new String[] {OUTAGE, FAULTS}) {
            Path file = folder.resolve(name + ".svg");
            Files.writeString(file, svg(folder, name));
            System.out.println("drawn: " + file);
        }
    }

    static String svg(Path folder, String name) throws IOException {
        JsonNode results =
                new ObjectMapper().readTree(folder.resolve(name + ".json").toFile());
        return switch (name) {
            case OUTAGE -> new Charts().outage(results);
            default -> new Charts().faults(results);
        };
    }

    /** The number of loaded subscriptions over time. */
    private String outage(JsonNode results) {
        JsonNode ours = results.get("cases").get(0);
        JsonNode stock = results.get("cases").get(1);
        int logs = ours.get("logs").asInt();
        double last = Math.max(
                ours.get("all replayed s").asDouble(),
                stock.get("all replayed s").asDouble());
        double seconds = Math.ceil(last / 5) * 5;
        begin(TOP + PLOT_HEIGHT + 60, "Loaded subscriptions while one of two bookies is down");
        legend();
        double across = PLOT_WIDTH / seconds;
        double outage = across * ours.get("outage s").asDouble();
        add("<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"#fdf1dc\"/>", LEFT, TOP, outage, PLOT_HEIGHT);
        text(LEFT + outage / 2, TOP + 18, "middle", "#7a5600", "bookie down");
        for (int part = 0; part <= 4; part++) {
            int y = TOP + PLOT_HEIGHT * (4 - part) / 4;
            add("<path d=\"M%d %d h%d\" stroke=\"%s\"/>", LEFT, y, PLOT_WIDTH, GRID);
            text(LEFT - 8, y + 5, "end", MUTED, format("%d", logs * part / 4));
        }
        for (int second = 0; second <= seconds; second += 5) {
            text(LEFT + across * second, TOP + PLOT_HEIGHT + 20, "middle", MUTED, second + " s");
        }
        line(stock, STOCK, across, logs, seconds);
        line(ours, OURS, across, logs, seconds);
        text(
                LEFT,
                TOP + PLOT_HEIGHT + 46,
                "start",
                MUTED,
                format(
                        "%d of %d logs are only on the stopped bookie. Failed reads: stock %,d, plug-in %,d.",
                        ours.get("logs on the stopped bookie").asInt(),
                        logs,
                        stock.get("failed reads").asInt(),
                        ours.get("failed reads").asInt()));
        return end();
    }

    private void line(JsonNode side, String color, double across, int logs, double seconds) {
        StringBuilder path = new StringBuilder(format("M%d %d", LEFT, TOP + PLOT_HEIGHT));
        for (int i = 0; i < side.get("seconds").size(); i++) {
            double x = LEFT + across * side.get("seconds").get(i).asDouble();
            double y = TOP + PLOT_HEIGHT * (1 - side.get("replayed").get(i).asDouble() / logs);
            path.append(format("H%.1fV%.1f", x, y));
        }
        path.append(format("H%.1f", LEFT + across * seconds));
        add("<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"3\"/>", path, color);
    }

    /** Two clusters over time, with the same faults. */
    private String faults(JsonNode results) {
        JsonNode ours = results.get("ours");
        JsonNode stock = results.get("stock");
        int step = ours.get("step").asInt();
        int seconds = step * ours.get("accepted").size();
        double across = (double) PLOT_WIDTH / seconds;
        // Names that would overlap are below each other.
        List<Double> ends = new ArrayList<>();
        List<Integer> rows = new ArrayList<>();
        for (JsonNode fault : ours.get("faults")) {
            int length = fault.get("name").asText().length();
            double x = Math.min(LEFT + across * fault.get("from").asDouble(), WIDTH - 6.5 * length - 4);
            int row = 0;
            while (row < ends.size() && ends.get(row) > x) {
                row++;
            }
            double end = x + 8 + 6.5 * length;
            if (row == ends.size()) {
                ends.add(end);
            } else {
                ends.set(row, end);
            }
            rows.add(row);
        }
        int top = TOP + 18 * ends.size() + 30;
        Map<String, String> panels = new LinkedHashMap<>();
        panels.put("accepted", "Subscriptions that accept a consumer within 5 s, percent");
        panels.put("received", "Messages that the application receives, per second");
        panels.put("redelivered", "Messages that it receives again, per second");
        panels.put("reads", "Read requests at the bookies, per second");
        panels.put("logLines", "Lines in the brokers' logs, per second");
        int height = 90;
        int distance = height + 44;
        begin(top + distance * panels.size(), "A cluster under faults");
        legend();
        for (int i = 0; i < rows.size(); i++) {
            JsonNode fault = ours.get("faults").get(i);
            double x = LEFT + across * fault.get("from").asDouble();
            double to = Math.min(seconds, fault.get("to").asDouble());
            double width = Math.max(2, across * to + LEFT - x);
            int y = TOP + 18 * rows.get(i);
            add("<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"15\" fill=\"#f6c667\"/>", x, y, width);
            if (to < seconds) {
                add(
                        "<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"#fdf1dc\"/>",
                        x, top, width, distance * panels.size() - 44);
            }
            String name = fault.get("name").asText();
            add(
                    "<text x=\"%.1f\" y=\"%d\" font-size=\"11\" fill=\"%s\">%s</text>",
                    Math.min(x + 4, WIDTH - 6.5 * name.length()), y + 12, TEXT, name);
        }
        int y = top;
        for (Map.Entry<String, String> panel : panels.entrySet()) {
            double highest = Math.max(highest(stock, panel.getKey()), highest(ours, panel.getKey()));
            text(LEFT, y - 8, "start", TEXT, panel.getValue());
            for (int part = 0; part <= 1; part++) {
                add("<path d=\"M%d %d h%d\" stroke=\"%s\"/>", LEFT, y + height * part, PLOT_WIDTH, GRID);
                text(LEFT - 8, y + height * part + 5, "end", MUTED, format("%,.0f", highest * (1 - part)));
            }
            steps(stock.get(panel.getKey()), STOCK, across * step, y, height, highest);
            steps(ours.get(panel.getKey()), OURS, across * step, y, height, highest);
            y += distance;
        }
        for (int second = 0; second <= seconds; second += 30) {
            text(LEFT + across * second, y - 24, "middle", MUTED, second + " s");
        }
        return end();
    }

    private static double highest(JsonNode side, String name) {
        double highest = 1;
        for (JsonNode value : side.get(name)) {
            highest = Math.max(highest, value.asDouble());
        }
        return highest;
    }

    private void steps(JsonNode values, String color, double width, int top, int height, double highest) {
        StringBuilder path = new StringBuilder();
        // A run is longer than the other one if its faults were late.
        for (int i = 0; i < Math.min(values.size(), Math.round(PLOT_WIDTH / width)); i++) {
            double y = top + height * (1 - values.get(i).asDouble() / highest);
            path.append(i == 0 ? format("M%d %.1f", LEFT, y) : format("V%.1f", y));
            path.append(format("H%.1f", LEFT + width * (i + 1)));
        }
        add("<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2.5\"/>", path, color);
    }

    private void legend() {
        add("<rect x=\"20\" y=\"48\" width=\"14\" height=\"14\" rx=\"2\" fill=\"%s\"/>", STOCK);
        text(40, 60, "start", TEXT, "stock broker");
        add("<rect x=\"150\" y=\"48\" width=\"14\" height=\"14\" rx=\"2\" fill=\"%s\"/>", OURS);
        text(170, 60, "start", TEXT, "with Ack Recovery");
    }

    private void begin(int height, String title) {
        add(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"system-ui, -apple-system,"
                        + " 'Segoe UI', Helvetica, Arial, sans-serif\" font-size=\"14\" role=\"img\" aria-labelledby=\"t\">",
                WIDTH, height);
        add("<title id=\"t\">%s</title>", title);
        add("<rect width=\"%d\" height=\"%d\" rx=\"10\" fill=\"#ffffff\"/>", WIDTH, height);
        add("<text x=\"20\" y=\"32\" font-size=\"17\" font-weight=\"600\" fill=\"%s\">%s</text>", TEXT, title);
    }

    private void text(double x, double y, String anchor, String color, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"%s\">%s</text>", x, y, anchor, color, text);
    }

    private String end() {
        add("</svg>");
        return svg.toString();
    }

    private void add(String format, Object... arguments) {
        svg.append(format(format, arguments)).append('\n');
    }

    private static String format(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}
