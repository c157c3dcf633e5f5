/**
 * JSON documents and the {@code JSON.*} commands. It has four layers, each of which uses only those before it:
 *
 * <ol>
 *   <li>text: {@code JsonParser} makes the canonical text that {@code JsonText} scans;
 *   <li>documents: {@code JsonEntries} lays a document out in a tree, with a {@code RunArray} for each long
 *       array of short elements. {@code Document} reads it, and {@code Editor} changes it;
 *   <li>paths: {@code PathParser} makes a {@code JsonPath}, and {@code PathWalk} finds its matches;
 *   <li>commands, each of which makes a {@code Query}.
 * </ol>
 *
 * Uses {@code command}, {@code collection} and its own {@code regex}. Start at {@link io.ringtail.server.command.json.JsonType}.
 * Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.command.json;

import org.jspecify.annotations.NullMarked;
