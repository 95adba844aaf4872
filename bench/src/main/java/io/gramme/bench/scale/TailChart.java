package io.gramme.bench.scale;

import io.gramme.bench.scale.Latencies.Period;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Draws the p99 of each second around a pause as SVG, with one line per client and the median of the rounds. */
final class TailChart {
    private static final int MARGIN_SECONDS = 10;
    private static final int LEFT = 70;
    private static final int RIGHT = 600;
    private static final int TOP = 40;
    private static final int BOTTOM = 280;
    /** The axis is logarithmic, from 1 ms to 10 s. */
    private static final int DECADES = 4;

    private static final List<String> COLOURS = List.of("#0072b2", "#009e73", "#56b4e9", "#d55e00", "#cc79a7");

    private final List<Line> lines = new ArrayList<>();
    private int pauseSeconds;

    private record Line(String name, double[] millis) {}

    void add(String name, Latencies latencies, List<Period> pauses) {
        pauseSeconds = (int) ((pauses.get(0).toMicros() - pauses.get(0).fromMicros()) / 1_000_000);
        double[] millis = IntStream.range(-MARGIN_SECONDS, pauseSeconds + MARGIN_SECONDS)
                .mapToDouble(second -> pauses.stream()
                        .mapToLong(pause -> pause.fromMicros() + second * 1_000_000L)
                        .mapToDouble(from -> latencies.millis(99, new Period(from, from + 1_000_000)))
                        .sorted()
                        .toArray()[pauses.size() / 2])
                .toArray();
        lines.add(new Line(name, millis));
    }

    private double x(double second) {
        return LEFT + (second + MARGIN_SECONDS) * (RIGHT - LEFT) / (pauseSeconds + 2 * MARGIN_SECONDS);
    }

    private static double y(double millis) {
        return BOTTOM - Math.max(0, Math.min(DECADES, Math.log10(millis))) * (BOTTOM - TOP) / DECADES;
    }

    String svg() {
        List<String> parts = new ArrayList<>();
        parts.add(
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 790 320' font-family='sans-serif' font-size='13'>");
        parts.add("<rect width='790' height='320' fill='#fff'/>");
        parts.add(format(
                "<rect x='%.1f' y='%d' width='%.1f' height='%d' fill='#eee'/>",
                x(0), TOP, x(pauseSeconds) - x(0), BOTTOM - TOP));
        parts.add(text(LEFT, TOP - 16, "start", "99th percentile of each second"));
        parts.add(text(x(pauseSeconds / 2.0), TOP + 16, "middle", "one of three nodes is paused"));
        for (int decade = 0; decade <= DECADES; decade++) {
            double millis = Math.pow(10, decade);
            parts.add(format("<path d='M%d %.1fH%d' stroke='#ccc'/>", LEFT, y(millis), RIGHT));
            parts.add(text(LEFT - 6, y(millis) + 4, "end", format("%,.0f ms", millis)));
        }
        for (int second = -MARGIN_SECONDS; second <= pauseSeconds + MARGIN_SECONDS; second += MARGIN_SECONDS) {
            parts.add(text(x(second), BOTTOM + 20, "middle", second + " s"));
        }
        for (int i = 0; i < lines.size(); i++) {
            double[] millis = lines.get(i).millis;
            String stroke = "fill='none' stroke-width='2' stroke='" + COLOURS.get(i) + "'";
            String points = IntStream.range(0, millis.length)
                    .filter(second -> !Double.isNaN(millis[second]))
                    .mapToObj(second -> format("%.1f,%.1f", x(second - MARGIN_SECONDS + 0.5), y(millis[second])))
                    .collect(Collectors.joining(" "));
            parts.add("<polyline " + stroke + " points='" + points + "'/>");
            parts.add(format("<path %s d='M%d %dh18'/>", stroke, RIGHT + 10, TOP + 10 + 22 * i));
            parts.add(text(RIGHT + 34, TOP + 14 + 22 * i, "start", lines.get(i).name));
        }
        return String.join("\n", parts) + "\n</svg>\n";
    }

    private static String text(double x, double y, String anchor, String text) {
        return format("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>", x, y, anchor, text);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the benchmarks' class path
    private static String format(String pattern, Object... arguments) {
        return String.format(Locale.ROOT, pattern, arguments);
    }
}
