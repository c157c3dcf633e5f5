/**
 * Lists, sorted sets and streams: what the keys and values of their trees are, and how they merge. Knows no commands,
 * and no other package of the server. Start at {@link io.ringtail.server.collection.OpenList}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.collection;

import org.jspecify.annotations.NullMarked;
