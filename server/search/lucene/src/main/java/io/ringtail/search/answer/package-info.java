/**
 * The bytes in which a node answers its part of a request, and the frame of a reply with rows. It may use
 * {@code error}, {@code expression} and {@code protocol}. Read {@link AnswerWriter} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.answer;

import org.jspecify.annotations.NullMarked;
