/**
 * A Ringtail node for JUnit tests: started for a class, empty for each test. Imports {@code embed}. Start reading at
 * {@link io.ringtail.junit.RingtailExtension}.
 */
@NullMarked
package io.ringtail.junit;

import org.jspecify.annotations.NullMarked;
