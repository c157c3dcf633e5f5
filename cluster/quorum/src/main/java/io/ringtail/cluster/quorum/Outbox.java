package io.ringtail.cluster.quorum;

import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.transport.Calls;

/**
 * The messages of one turn for one member: a {@code WRITE} with all records, a {@code READ} with all keys and a
 * {@code CONFIRM} with all versions. Each is sent when the turn ends, or earlier when it has grown large. Confined to
 * the loop.
 */
final class Outbox {
    /** Bytes at which a message is sent before the turn ends. */
    static final int MESSAGE_BYTES = 1 << 20;

    /** Entries at which it is. */
    static final int MESSAGE_ENTRIES = 8192;

    /** More than stands before a record in its entry. */
    private static final int ENTRY_OVERHEAD = 32;

    private static final int COUNT_OFFSET = 1 + 8 + 8 + 8;

    final long memberId;
    final MessageWriter writes = new MessageWriter();
    final Entries<WriteOperation> writeEntries = new Entries<>(WriteOperation[]::new);
    final MessageWriter reads = new MessageWriter();
    final Entries<ReadOperation> readEntries = new Entries<>(ReadOperation[]::new);
    final MessageWriter confirmations = new MessageWriter();
    final AwaitingReads confirmationReads = new AwaitingReads();
    /** The epoch whose ring the confirmations were planned on. */
    long confirmationsEpoch;
    /** The last tick that the member has told in a {@code READ_REPLY}. */
    long tick;
    /** Whether the loop has it in its list of what to send. */
    boolean listed;

    Outbox(long memberId) {
        this.memberId = memberId;
    }

    static void begin(MessageWriter message, MessageType type) {
        Calls.begin(message, type).writeLong(0).writeLong(0).writeInt(0);
    }

    /** Finishes a message with its header. */
    static MessageWriter finish(MessageWriter message, long epoch, long hlc, int count) {
        message.setLong(9, epoch);
        message.setLong(17, hlc);
        message.setInt(COUNT_OFFSET, count);
        return message;
    }

    /** Makes room for a write's entry, which the caller then writes. */
    MessageWriter addWrite(WriteOperation operation, int target) {
        if (writeEntries.count == 0) {
            begin(writes, MessageType.WRITE);
        }
        writes.makeRoom(operation.body.size() + ENTRY_OVERHEAD);
        writeEntries.epoch = operation.epoch();
        writeEntries.add(operation, operation.attempt(), target);
        return writes;
    }

    MessageWriter addRead(ReadOperation operation, int target) {
        if (readEntries.count == 0) {
            begin(reads, MessageType.READ);
        }
        readEntries.add(operation, operation.attempt, target);
        return reads;
    }

    /** Makes room for a version to be confirmed, which the caller then writes. */
    MessageWriter addConfirmation(ReadGroup group, int read) {
        if (confirmationReads.count() == 0) {
            begin(confirmations, MessageType.CONFIRM);
        }
        confirmationReads.add(group, read);
        return confirmations;
    }

    /** Of all messages together. */
    int entryCount() {
        return writeEntries.count + readEntries.count + confirmationReads.count();
    }

    boolean writesAreMany() {
        return writeEntries.count >= MESSAGE_ENTRIES || writes.size() >= MESSAGE_BYTES;
    }

    boolean readsAreMany() {
        return readEntries.count >= MESSAGE_ENTRIES || reads.size() >= MESSAGE_BYTES;
    }

    boolean confirmationsAreMany() {
        return confirmationReads.count() >= MESSAGE_ENTRIES || confirmations.size() >= MESSAGE_BYTES;
    }
}
