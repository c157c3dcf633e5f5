package io.ringtail.search.vector;

import java.nio.ByteBuffer;

/** The type of a vector's elements, as clients send them. The index keeps all types as 32-bit floats. */
public enum ElementType {
    FLOAT32(4),
    FLOAT64(8),
    FLOAT16(2),
    BFLOAT16(2),
    INT8(1),
    UINT8(1);

    private final int bytes;

    ElementType(int bytes) {
        this.bytes = bytes;
    }

    int bytes() {
        return bytes;
    }

    /** Reads the next element of a blob. */
    float read(ByteBuffer blob) {
        return switch (this) {
            case FLOAT32 -> blob.getFloat();
            case FLOAT64 -> (float) blob.getDouble();
            case FLOAT16 -> Float.float16ToFloat(blob.getShort());
            case BFLOAT16 -> Float.intBitsToFloat(blob.getShort() << 16);
            case INT8 -> blob.get();
            case UINT8 -> Byte.toUnsignedInt(blob.get());
        };
    }

    /**
     * Rounds a number of JSON to this type, so that it equals the same number in a query's blob. The result is not
     * finite if the type cannot hold the number.
     */
    float round(double number) {
        return switch (this) {
            case FLOAT32, FLOAT64 -> (float) number;
            case FLOAT16 -> Float.float16ToFloat(Float.floatToFloat16((float) number));
            case BFLOAT16 -> roundToUpperHalf((float) number);
            case INT8 -> number == (byte) number ? (float) number : Float.NaN;
            case UINT8 -> number == ((int) number & 0xFF) ? (float) number : Float.NaN;
        };
    }

    /** A bfloat16 is the upper 16 bits of a float. Ties go to the even neighbor. */
    private static float roundToUpperHalf(float number) {
        int bits = Float.floatToIntBits(number);
        return Float.intBitsToFloat((bits + 0x7FFF + (bits >>> 16 & 1)) & 0xFFFF_0000);
    }
}
