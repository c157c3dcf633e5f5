/**
 * What a search reads of the keys, which stay in the store. It uses no other package. Read {@link Content} first.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.search.content;

import org.jspecify.annotations.NullMarked;
