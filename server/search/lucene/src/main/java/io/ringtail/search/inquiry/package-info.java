/**
 * The commands that read an index, such as FT.SEARCH, FT.AGGREGATE and FT.SPELLCHECK. Each is answered by one or more
 * nodes, and the client's node combines the answers. It may use all other packages of this module, and the module
 * {@code protocol}. Read {@link Inquiry} first. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.inquiry;

import org.jspecify.annotations.NullMarked;
