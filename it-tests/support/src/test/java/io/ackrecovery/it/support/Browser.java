package io.ackrecovery.it.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A headless Chromium, controlled over WebDriver. Blocking. */
public final class Browser implements AutoCloseable {

    private static final String ELEMENT = "element-6066-11e4-a52e-4f735466cecf";
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final List<String> ARGUMENTS =
            List.of("--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars", "--lang=en");

    private final HttpClient http = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();
    private final Process driver;
    private final String url;
    private String session;

    private Browser(Process driver, int port) {
        this.driver = driver;
        this.url = "http://127.0.0.1:" + port;
    }

    /** Whether Debian's packages chromium and chromium-driver are installed. */
    public static boolean isInstalled() {
        return Stream.of("chromium", "chromedriver")
                .allMatch(program -> Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program))));
    }

    public static Browser start() throws IOException, InterruptedException {
        int port = freePort();
        Process driver = new ProcessBuilder("chromedriver", "--port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        Browser browser = new Browser(driver, port);
        try {
            Pause.until(browser::isReady);
            Map<String, Object> wanted = Map.of(
                    "goog:chromeOptions", Map.of("args", ARGUMENTS), "goog:loggingPrefs", Map.of("browser", "ALL"));
            JsonNode created = browser.send("POST", "/session", Map.of("capabilities", Map.of("alwaysMatch", wanted)));
            browser.session = "/session/" + created.get("sessionId").asText();
            return browser;
        } catch (RuntimeException | Error failed) {
            browser.close();
            throw failed;
        }
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private boolean isReady() {
        try {
            return send("GET", "/status", null).get("ready").asBoolean();
        } catch (AssertionError notYet) {
            return false;
        }
    }

    public void open(String page) {
        command("POST", "/url", Map.of("url", page));
    }

    public void reload() {
        command("POST", "/refresh", Map.of());
    }

    public void back() {
        command("POST", "/back", Map.of());
    }

    /** Sets the size of the page and its color scheme. */
    public void show(int width, int height, boolean dark) {
        chromium(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        chromium(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
    }

    private void chromium(String method, Map<String, ?> parameters) {
        command("POST", "/goog/cdp/execute", Map.of("cmd", method, "params", parameters));
    }

    /** Runs a script and returns its result. */
    public JsonNode script(String code) {
        return command("POST", "/execute/sync", Map.of("script", code, "args", List.of()));
    }

    /** The visible text of the element that a CSS selector matches, or an empty string if it is not shown. */
    public String text(String selector) {
        return script("const e = document.querySelector(" + quoted(selector)
                        + "); return e !== null && e.checkVisibility() ? e.innerText : ''")
                .asText();
    }

    /** Scrolls as the browser does for the focus, which leaves room for the page's bars, and then clicks. */
    public void click(String selector) {
        script("document.querySelector(" + quoted(selector) + ")?.scrollIntoView({block: 'nearest'})");
        command("POST", "/element/" + find(selector) + "/click", Map.of());
    }

    /** Clicks twice at the place where the element is at first, with a person's pause. */
    public void doubleClick(String selector) {
        clickTwice(selector, "mouse");
    }

    public void doubleTap(String selector) {
        clickTwice(selector, "touch");
    }

    private void clickTwice(String selector, String pointer) {
        Map<String, Object> down = Map.of("type", "pointerDown", "button", 0);
        Map<String, Object> up = Map.of("type", "pointerUp", "button", 0);
        List<Map<String, Object>> actions = List.of(
                Map.of("type", "pointerMove", "origin", Map.of(ELEMENT, find(selector)), "x", 0, "y", 0),
                down,
                up,
                Map.of("type", "pause", "duration", 100),
                down,
                up);
        Map<String, Object> source = Map.of(
                "type", "pointer", "id", pointer, "parameters", Map.of("pointerType", pointer), "actions", actions);
        command("POST", "/actions", Map.of("actions", List.of(source)));
    }

    /** Types keys into the element that has the focus. */
    public void press(String keys) {
        List<Map<String, String>> actions = new ArrayList<>();
        keys.codePoints().mapToObj(Character::toString).forEach(key -> {
            actions.add(Map.of("type", "keyDown", "value", key));
            actions.add(Map.of("type", "keyUp", "value", key));
        });
        command(
                "POST",
                "/actions",
                Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", actions))));
    }

    public void type(String selector, String text) {
        command("POST", "/element/" + find(selector) + "/value", Map.of("text", text));
    }

    /** Replaces the text of an input with the clipboard, by Ctrl+A and Ctrl+V, and returns it. */
    public String paste(String selector) {
        type(selector, "\uE009av");
        return script("return document.querySelector(" + quoted(selector) + ").value")
                .asText();
    }

    private String find(String selector) {
        return command("POST", "/element", Map.of("using", "css selector", "value", selector))
                .get(ELEMENT)
                .asText();
    }

    /** Saves the page as an image, with running animations finished. */
    public void screenshot(Path file) throws IOException {
        script("document.getAnimations().forEach((animation) => animation.finish())");
        Files.createDirectories(file.toAbsolutePath().getParent());
        Files.write(
                file,
                Base64.getDecoder().decode(command("GET", "/screenshot", null).asText()));
    }

    /** The console messages since the last call: policy violations, errors and warnings. */
    public List<String> consoleMessages() {
        List<String> consoleMessages = new ArrayList<>();
        command("POST", "/se/log", Map.of("type", "browser")).forEach(line -> consoleMessages.add(line.toString()));
        return consoleMessages;
    }

    private JsonNode parsed(String text) {
        try {
            return json.readTree(text);
        } catch (IOException wrong) {
            throw new AssertionError(text, wrong);
        }
    }

    private String quoted(String text) {
        return json.valueToTree(text).toString();
    }

    private JsonNode command(String method, String path, Object body) {
        return send(method, session + path, body);
    }

    private JsonNode send(String method, String path, Object body) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                    .timeout(ANSWER)
                    .method(
                            method,
                            body == null
                                    ? BodyPublishers.noBody()
                                    : BodyPublishers.ofString(json.writeValueAsString(body)))
                    .build();
            JsonNode value =
                    parsed(http.send(request, BodyHandlers.ofString()).body()).get("value");
            if (value.has("error")) {
                throw new AssertionError(path + ": " + value.get("message").asText());
            }
            return value;
        } catch (IOException noAnswer) {
            throw new AssertionError(path, noAnswer);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(path, interrupted);
        }
    }

    @Override
    public void close() {
        try {
            if (session != null) {
                send("DELETE", session, null);
            }
        } finally {
            driver.descendants().forEach(ProcessHandle::destroyForcibly);
            driver.destroyForcibly();
        }
    }
}
