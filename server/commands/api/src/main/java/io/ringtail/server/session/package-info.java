/**
 * The state of each client: its database, name, transaction and password check; and the list of all clients.
 *
 * <p>Uses the protocol and keys, neither commands nor sockets: a {@link io.ringtail.server.session.Connection} stands
 * for the socket. Start reading at {@link io.ringtail.server.session.Session}. Internal to Ringtail.
 */
@NullMarked
package io.ringtail.server.session;

import org.jspecify.annotations.NullMarked;
