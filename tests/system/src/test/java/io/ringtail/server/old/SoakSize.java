package io.ringtail.server.old;

/** How much one command adds. Each size is stored in another way. */
enum SoakSize {
    IN_HEADER(3, 0),
    /** Elements of sets and hashes get records of their own. */
    OVER_128(150, 0),
    PAGES(400, 60),
    /** A collection with a hash tag gets an inode. */
    OVER_4096(4_200, 0),
    LARGE_VALUES(2, 40_000);

    final int elements;
    final String padding;

    SoakSize(int elements, int paddingBytes) {
        this.elements = elements;
        this.padding = "x".repeat(paddingBytes);
    }
}
