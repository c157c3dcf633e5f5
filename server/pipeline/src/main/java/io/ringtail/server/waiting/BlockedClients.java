package io.ringtail.server.waiting;

import io.netty.channel.EventLoop;
import io.ringtail.cluster.execution.Execution;
import io.ringtail.cluster.fetch.ClientState;
import io.ringtail.cluster.message.MessageReader;
import io.ringtail.cluster.message.MessageType;
import io.ringtail.cluster.message.MessageWriter;
import io.ringtail.cluster.message.ProtocolVersion;
import io.ringtail.cluster.node.DataLoop;
import io.ringtail.cluster.quorum.QuorumException;
import io.ringtail.cluster.transport.Calls;
import io.ringtail.cluster.transport.ReplyPath;
import io.ringtail.engine.record.Key;
import io.ringtail.server.loop.EventLoopLoop;
import io.ringtail.server.waiting.WaitQueues.Guest;
import io.ringtail.server.waiting.WaitQueues.Ticket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One event loop's part in waiting: it puts the loop's clients in line at the primaries of their keys, and brings them
 * offers. Confined to the loop, except {@link #execute}.
 *
 * <p>A client stays at its own node. That node puts it in line anew when the primary or a link has changed, and every
 * {@value #RENEWED_SECONDS} seconds. So a lost message or a dead primary delays a client and never strands it.
 */
public final class BlockedClients implements WaitQueues.Loop {
    private static final int RENEWED_SECONDS = 30;
    private static final int OFFER_TIMEOUT_MILLIS = 3000;

    /** Places of other nodes' clients. A client beyond these gets an offer whenever it is renewed. */
    private static final int VISITORS_MAX = 1 << 20;

    private static final long NOWHERE = -1;
    private static final long NEVER = -1;

    private record Visit(Want want, long second) {}

    private final WaitQueues room;
    private final EventLoop loop;
    private final Execution execution;
    private final @Nullable DataLoop links;
    private final Queue<Runnable> offers = new ConcurrentLinkedQueue<>();
    private final MessageWriter out = new MessageWriter();
    private final Set<Place> places = new LinkedHashSet<>();

    /** In the order of their last renewal. */
    private final LinkedHashMap<Ticket, Visit> visitors = new LinkedHashMap<>();

    /** Visitors that have lost their place because an offer did not reach their node. */
    private final Set<Ticket> unreached = new LinkedHashSet<>();

    private volatile boolean hasOffers;
    private long second;

    public BlockedClients(WaitQueues room, EventLoop loop, Execution execution, @Nullable DataLoop links) {
        this.room = room;
        this.loop = loop;
        this.execution = execution;
        this.links = links;
        if (links != null) {
            links.serve(MessageType.AWAIT, (from, _, body) -> visit(from.memberId(), body));
            links.serve(MessageType.OFFER, this::offered);
            links.whenLinkChanges(_ -> places.forEach(Place::renewSoon));
        }
    }

    /** Has an offer made on this loop. Safe for concurrent use. */
    @Override
    public void execute(Runnable offer) {
        offers.add(offer);
        hasOffers = true;
        EventLoopLoop.execute(loop, this::makeOffers);
    }

    /** Called after each command: as in Redis, those that wait are served before the next command. */
    public void makeOffers() {
        while (hasOffers) {
            hasOffers = false;
            for (Runnable offer = offers.poll(); offer != null; offer = offers.poll()) {
                offer.run();
            }
        }
    }

    /** In a cluster an offer that finds nothing costs a lock and a round of messages. This costs a lookup. */
    @Override
    public boolean seemsEmpty(Want want) {
        return execution.seemsToLack(want.toKey());
    }

    public boolean hasLines(int slot) {
        return room.hasLines(slot);
    }

    /** A group that is running on this loop has just changed these keys. They may be overwritten meanwhile. */
    public void serveAtOnce(List<Key> keys) {
        keys.stream()
                .map(key -> ByteBuffer.wrap(Arrays.copyOf(key.bytes(), key.size())))
                .distinct()
                .toList()
                .forEach(key -> room.serveAtOnce(key, this));
    }

    public void everySecond() {
        second++;
        places.forEach(Place::maybeRenew);
        while (!visitors.isEmpty() && second - visitors.firstEntry().getValue().second > 3 * RENEWED_SECONDS) {
            Map.Entry<Ticket, Visit> oldest = visitors.pollFirstEntry();
            room.leave(oldest.getValue().want, oldest.getKey());
        }
        readmitUnreached();
    }

    private void readmitUnreached() {
        for (Iterator<Ticket> tickets = unreached.iterator(); tickets.hasNext(); ) {
            Ticket ticket = tickets.next();
            Visit visit = visitors.get(ticket);
            if (visit == null) {
                tickets.remove();
            } else if (Objects.requireNonNull(links).reaches(ticket.memberId())) {
                tickets.remove();
                admit(visit.want, ticket, true);
            }
        }
    }

    // ---- this node's clients

    /** Puts a client in line. It gets no offer from within this call. */
    public Place enter(ClientState client, Want want, long arrivalMillis, Waiter waiter) {
        Place place = new Place(client, want, new Ticket(arrivalMillis, room.nextNumber(), 0), waiter);
        room.listenTo(execution);
        places.add(place);
        place.maybeRenew();
        return place;
    }

    /** A client's place in the line of one key. */
    public final class Place {
        private final ClientState client;
        private final Want want;
        private final Key key;
        private final Ticket ticket;
        private final Guest guest;
        private long primary = NOWHERE;
        private long renewalSecond = NEVER;

        private Place(ClientState client, Want want, Ticket ticket, Waiter waiter) {
            this.client = client;
            this.want = want;
            this.key = want.toKey();
            this.ticket = ticket;
            this.guest = new Guest(new Waiter() {
                @Override
                public void offer(Consumer<Boolean> told) {
                    offerTo(waiter, told);
                }

                @Override
                public boolean takeAtOnce() {
                    return waiter.takeAtOnce();
                }
            }, BlockedClients.this);
        }

        /** A primary that has waited too long for the answer has given the place away. */
        private void offerTo(Waiter waiter, Consumer<Boolean> told) {
            long began = second;
            waiter.offer(leaves -> {
                if (second != began) {
                    renewSoon();
                }
                told.accept(leaves);
            });
        }

        /** Has its line get an offer within a second. */
        public void renewSoon() {
            renewalSecond = second;
        }

        /** Has its line get an offer now. */
        public void renewNow() {
            renewSoon();
            maybeRenew();
        }

        private void maybeRenew() {
            long now = findPrimary();
            boolean isRenewal = now == primary;
            if (isRenewal && second < renewalSecond) {
                return;
            }
            // A new primary may lack what the old one had. It trusts its copy until the place is renewed.
            renewalSecond = second + (isRenewal || renewalSecond == NEVER ? RENEWED_SECONDS : 1);
            if (!isRenewal) {
                stepOut();
                primary = now;
            }
            if (primary == 0) {
                room.enter(want, ticket, guest, isRenewal);
            } else if (primary != NOWHERE) {
                room.abroad.put(ticket, guest);
                tell(true);
            }
        }

        private long findPrimary() {
            try {
                return execution.primaryOf(client, key);
            } catch (QuorumException e) {
                return NOWHERE;
            }
        }

        public void leave() {
            places.remove(this);
            stepOut();
        }

        private void stepOut() {
            if (primary == 0) {
                room.leave(want, ticket);
            } else if (primary != NOWHERE) {
                room.abroad.remove(ticket);
                tell(false);
            }
        }

        private void tell(boolean waits) {
            Calls calls = Objects.requireNonNull(links).calls();
            Calls.begin(out, MessageType.AWAIT).writeBoolean(waits);
            want.write(out.writeLong(ticket.arrivalMillis()).writeLong(ticket.number()));
            if (calls.version(primary) < ProtocolVersion.TREES || !calls.tell(primary, out)) {
                renewSoon();
            }
            calls.flush();
        }
    }

    private void offered(ReplyPath from, long id, MessageReader body) {
        Guest guest = room.abroad.get(new Ticket(body.readLong(), body.readLong(), 0));
        body.finish();
        Consumer<Boolean> answer = leaves -> EventLoopLoop.execute(loop, () -> {
            Calls.beginReply(out, MessageType.OFFER_REPLY, id).writeBoolean(leaves);
            from.send(out.bytes(), 0, out.size());
            Objects.requireNonNull(links).calls().flush();
        });
        if (guest == null) {
            answer.accept(true);
        } else {
            guest.loop().execute(() -> guest.waiter().offer(answer));
        }
    }

    // ---- clients of other nodes

    private void visit(long memberId, MessageReader body) {
        boolean waits = body.readBoolean();
        Ticket ticket = new Ticket(body.readLong(), body.readLong(), memberId);
        Want want = Want.read(body);
        body.finish();
        boolean isRenewal = visitors.remove(ticket) != null;
        if (!waits) {
            room.leave(want, ticket);
        } else if (visitors.size() < VISITORS_MAX) {
            visitors.put(ticket, new Visit(want, second));
            room.listenTo(execution);
            admit(want, ticket, isRenewal);
        } else {
            offer(ticket, _ -> {});
        }
    }

    private void admit(Want want, Ticket ticket, boolean isRenewal) {
        room.enter(want, ticket, new Guest(told -> offer(ticket, told), this), isRenewal);
    }

    /** A client that cannot be asked leaves the line to those behind it, until its node can be reached again. */
    private void offer(Ticket ticket, Consumer<Boolean> told) {
        DataLoop others = Objects.requireNonNull(links);
        Calls.Callback callback = new Calls.Callback() {
            @Override
            public void replied(long memberId, MessageType type, MessageReader body) {
                told.accept(type != MessageType.OFFER_REPLY || body.remaining() == 0 || body.readByte() != 0);
            }

            @Override
            public void failed(long memberId, boolean timedOut) {
                unreached.add(ticket);
                told.accept(true);
            }
        };
        Calls.begin(out, MessageType.OFFER).writeLong(ticket.arrivalMillis()).writeLong(ticket.number());
        long memberId = ticket.memberId();
        if (!others.reaches(memberId) || !others.calls().send(memberId, out, OFFER_TIMEOUT_MILLIS, callback)) {
            callback.failed(memberId, false);
        }
        others.calls().flush();
    }
}
