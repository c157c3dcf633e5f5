/**
 * What FT.CREATE and FT.ALTER say about an index. It may use {@code argument}, {@code content}, {@code error},
 * {@code expression}, {@code text} and {@code vector}, and loads no class of Lucene. Read {@link IndexDefinition}
 * first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.schema;

import org.jspecify.annotations.NullMarked;
