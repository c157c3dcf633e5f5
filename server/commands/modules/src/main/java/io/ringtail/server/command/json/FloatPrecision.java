package io.ringtail.server.command.json;

import io.ringtail.server.command.CommandException;

/** The argument of {@code JSON.SET … FPHA}: the precision to which arrays of floating-point numbers are rounded. */
enum FloatPrecision {
    BF16,
    FP16,
    FP32,
    FP64;

    /** Adds an array that has only numbers. One fraction among them makes them all floating-point numbers. */
    void addRounded(JsonValue numbers, TextBuffer out) {
        JsonValue fraction = numbers.firstPacked();
        while (fraction != null && fraction.kind() == JsonKind.INTEGER) {
            fraction = fraction.nextPacked();
        }
        out.add('[');
        for (JsonValue each = numbers.firstPacked(); each != null; each = each.nextPacked()) {
            out.separate().add(fraction == null ? each.text() : round(each.text()));
        }
        out.add(']');
    }

    private byte[] round(byte[] number) {
        if (this == FP64) {
            return JsonNumbers.spell(Double.toString(JsonNumbers.real(number)));
        }
        float single = (float) JsonNumbers.real(number);
        float rounded = this == FP32 ? single : this == FP16 ? toHalf(single) : toBrainFloat(single);
        if (!Float.isFinite(rounded)) {
            throw new CommandException("ERR value out of range for " + name());
        }
        return JsonNumbers.spell(Float.toString(rounded));
    }

    private static float toHalf(float single) {
        return Float.float16ToFloat(Float.floatToFloat16(single));
    }

    /** Keeps the upper 16 bits, and rounds a tie to even. */
    private static float toBrainFloat(float single) {
        int bits = Float.floatToRawIntBits(single);
        return Float.intBitsToFloat((bits + 0x7FFF + (bits >>> 16 & 1)) & 0xFFFF0000);
    }
}
