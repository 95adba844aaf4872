package io.gramme.node.store.storage.sim;

import java.util.SplittableRandom;

/** Text that compresses by a known factor, and is valid inside a JSON string. The same seed gives the same text. */
public enum CompressibleText {
    /** It keeps about a tenth of its size. */
    TENFOLD(10),
    /** It keeps more than four fifths, so its segments are not packed. */
    INCOMPRESSIBLE(100);

    private final int randomPercent;

    CompressibleText(int randomPercent) {
        this.randomPercent = randomPercent;
    }

    public String of(long seed, int length) {
        SplittableRandom random = new SplittableRandom(seed);
        char[] text = new char[length];
        for (int i = 0; i < length; i++) {
            char printable = (char) ('#' + random.nextInt('~' - '#' + 1));
            text[i] = i % 100 >= randomPercent ? 'x' : printable == '\\' ? '!' : printable;
        }
        return new String(text);
    }
}
