package io.ringtail.server.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringtail.server.process.Patience;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/** Plays Prometheus: scrapes nodes and evaluates the rules of {@code alerts.yml}, without their {@code for}. */
final class AlertRules {
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(ringtail_\\w+)(\\{.*})? (\\S+)$");

    /** By the name of the alert. */
    final Map<String, String> expressions = new TreeMap<>();

    /** The ports that are scraped. */
    final List<Integer> targets = new ArrayList<>();

    AlertRules() throws IOException {
        String rules = Files.readString(Path.of("../../packaging/monitoring/alerts.yml"));
        Pattern.compile("alert: (\\w+)\\s+expr: (.*)")
                .matcher(rules)
                .results()
                .forEach(rule -> expressions.put(rule.group(1), rule.group(2)));
        assertThat(expressions).hasSize(rules.split("alert:", -1).length - 1);
    }

    private String expression(String alert) {
        return Objects.requireNonNull(expressions.get(alert), alert);
    }

    /** Waits until none of the alerts fires. */
    void quiet(String... alerts) {
        for (String alert : alerts) {
            await(expression(alert), () -> {}, false);
        }
    }

    void fires(String alert) {
        fires(alert, () -> {});
    }

    /** Repeats the cause until the alert fires. */
    void fires(String alert, ThrowingRunnable cause) {
        await(expression(alert), cause, true);
    }

    /** The same with a nearer bound in the rule, where its own takes too long to reach. */
    void fires(String alert, String bound, double nearer, ThrowingRunnable cause) {
        assertThat(expression(alert)).contains("> " + bound);
        await(expression(alert).replace("> " + bound, "> " + nearer), cause, true);
    }

    double greatest(String metric) {
        return PromQl.evaluate(metric, Map.of(), scrape()).values().stream()
                .max(Double::compare)
                .orElseThrow();
    }

    private void await(String expression, ThrowingRunnable cause, boolean fires) {
        Awaitility.await(expression)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(30))
                .atMost(Patience.LIMIT)
                .untilAsserted(() -> {
                    Map<Map<String, String>, Double> before = scrape();
                    cause.run();
                    assertThat(PromQl.evaluate(expression, before, scrape()).isEmpty())
                            .isNotEqualTo(fires);
                });
    }

    private Map<Map<String, String>, Double> scrape() {
        Map<Map<String, String>, Double> samples = new HashMap<>();
        for (int port : targets) {
            String target = "job=\"ringtail\",instance=\"" + port + "\"";
            String page = page(port);
            samples.put(PromQl.series("up", target), page.startsWith("HTTP/1.1 200") ? 1.0 : 0.0);
            SAMPLE.matcher(page)
                    .results()
                    .forEach(sample -> samples.put(
                            PromQl.series(sample.group(1), target + Objects.toString(sample.group(2), "")),
                            Double.parseDouble(sample.group(3))));
        }
        return samples;
    }

    /** The answer to a scrape, or why there is none. */
    static String page(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(Patience.MILLIS);
            socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
