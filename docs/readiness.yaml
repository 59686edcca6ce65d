# What Nodosum needs before it is ready for production, and what exists.
# status: done (the proof fails without it), partial (`note` says what is missing), open.
# proof: test: "<file> > <title of a test>", check: <name of a check>, benchmark: <case>, doc: <file>.
# `npm run readiness` checks every proof and writes docs/readiness.md.

# 1 Scalability and resources
- id: 1.1.1
  owed: "connections per node have a limit; beyond it the least useful idle one closes, or a coded refusal follows"
  status: done
  where: packages/transport/src/driver/pool.ts
  proof:
    - test: "packages/transport/test/driver/pool-accepting.test.ts > closes the least recently used idle connection for a new one"
    - test: "packages/transport/test/driver/pool-accepting.test.ts > refuses a dial when all are in use, and says which limit it is"
    - test: "packages/transport/test/driver/pool-random.test.ts > keeps every cap, dials no peer twice at once, and answers every caller once"
- id: 1.1.2
  owed: "one pooled connection per peer, reused by every application; concurrent dials share one attempt"
  status: done
  where: packages/transport/src/driver/shared-dials.ts
  proof:
    - test: "packages/transport/test/driver/pool-dialing.test.ts > makes one attempt for all who ask"
    - test: "packages/nodosum/test/connections.test.ts > is shared by all applications of both nodes, in both directions"
    - test: "packages/transport/test/driver/pool-random.test.ts > keeps every cap, dials no peer twice at once, and answers every caller once"
- id: 1.1.3
  owed: "cohort topology: connections grow as O(N log N) or better; figures for 100, 1,000, 10,000 nodes"
  status: done
  where: packages/topology/src/core/overlay.ts
  proof:
    - test: "packages/topology/test/core/overlay.test.ts > connections grow as N log N, and few lead from one member to any other: %i members, %i steps"
    - test: "packages/topology/test/topology.test.ts > keeps few connections, and everybody reaches everybody"
    - test: "chaos/test/cohorts.test.ts > talk in both directions, also when the gateway in use is killed"
    - doc: "docs/topology.md"
- id: 1.1.4
  owed: "idle connections close after a timeout and reopen on demand without losing a message"
  status: done
  where: packages/streams/src/driver/session.ts
  proof:
    - test: "packages/nodosum/test/connections.test.ts > closes, and the next message opens one again"
    - test: "packages/streams/test/driver/resuming.test.ts > closes, and the session waits without one until somebody sends"
    - test: "packages/transport/test/driver/pool-lifetime.test.ts > closes after the idle time, and not before"
    - test: "packages/messaging/test/driver/idle.test.ts > is in use while a message is on its way or not confirmed"
- id: 1.1.5
  owed: "dials and accepts are rate limited and queued with a bound; excess gets a coded answer"
  status: done
  where: packages/transport/src/driver/accept-gate.ts
  proof:
    - test: "packages/transport/test/driver/pool-accepting.test.ts > hands them up no faster than it may, in their order, and turns away what may not wait"
    - test: "packages/transport/test/driver/pool-dialing.test.ts > dials no faster than it may; the others wait for their turn"
    - test: "packages/transport/test/driver/pool-dialing.test.ts > dials a bounded number at once, then queues, then refuses"
- id: 1.2.1
  owed: "stream state tracked: opening, active, idle, closing, closed, with times and counters"
  status: done
  where: packages/streams/src/core/stream-state.ts
  proof:
    - test: "packages/streams/test/core/stream-state.test.ts > goes from opening to active, idle, active again, closing and closed, each with its time"
    - test: "packages/streams/test/driver/idle-lanes.test.ts > shows each lane with its state, times and exact counters, also when it is gone"
    - test: "packages/streams/test/driver/idle-lanes.test.ts > counts what was sent again and what found no room, and is bounded"
- id: 1.2.2
  owed: "idle streams close after a timeout, and reopen transparently"
  status: done
  where: packages/streams/src/core/lane-lifecycle.ts
  proof:
    - test: "packages/nodosum/test/idle-lanes.test.ts > closes with its byte stream and opens again: nothing is lost, repeated or out of order"
    - test: "packages/nodosum/test/broken-connections.test.ts > end just so while their lanes close when idle and open again"
    - test: "packages/streams/test/driver/idle-lanes.test.ts > is closed when nobody hears of it for a while, because the connection breaks"
    - test: "packages/messaging/test/driver/closed-lanes.test.ts > is opened again by the next send: order, ids and confirmations hold across it"
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
    - test: "chaos/test/simulate/sessions.test.ts > are all noticed, and the same runs hold without them"
- id: 1.2.3
  owed: "limits per connection and per application, with coded refusal"
  status: done
  where: packages/streams/src/core/lane-lifecycle.ts
  proof:
    - test: "packages/streams/test/driver/lane-limits.test.ts > refuses one more where it is opened, and other applications go on"
    - test: "packages/streams/test/driver/lane-limits.test.ts > holds against a peer that does not keep to it: it loses those lanes and nothing else"
    - test: "packages/streams/test/driver/session.test.ts > past the limit are refused with a code"
    - test: "packages/messaging/test/driver/closed-lanes.test.ts > rejects what was sent on it and what waits for it with a code, and nothing else"
    - test: "packages/transport-quic/test/conformance.test.ts > streamsMax of this end refuses a stream, and an ended one makes room"
    - test: "packages/transport-quic/test/conformance.test.ts > streamsMax of the peer refuses a stream and touches no other"
    - test: "packages/transport-quic/test/conformance.test.ts > connectionsMax of this end refuses a dial, and a closed one makes room"
    - test: "packages/transport-h2/test/conformance.test.ts > streamsMax of the peer refuses a stream and touches no other"
    - test: "packages/transport-h2/test/conformance.test.ts > connectionsMax of this end refuses a dial, and a closed one makes room"
    - test: "packages/messaging/test/contract/streams.test.ts > past the limit of one peer is refused by %s, and room is made"
    - test: "packages/messaging/test/contract/streams.test.ts > past the limit of the application is refused by its producer"
- id: 1.2.4
  owed: "a reaper finds leaked streams (no owner, no progress), closes them and counts them"
  status: done
  where: packages/streams/src/driver/lane-reaper.ts
  proof:
    - test: "packages/streams/test/driver/lane-reaper.test.ts > a lane that its owner has let go: closed, counted, and logged with its name"
    - test: "packages/streams/test/driver/lane-reaper.test.ts > a lane whose receiver has gone: refused, so that its sender hears of it"
    - test: "packages/streams/test/driver/lane-reaper.test.ts > a byte stream on which no lane begins"
    - test: "packages/streams/test/driver/lane-reaper.test.ts > a session that nobody handles: ended, and both ends know why"
    - test: "packages/streams/test/driver/lane-reaper.test.ts > is left alone as long as it has an owner"
- id: 1.2.5
  owed: "stream keys are structured; names with any separator cannot collide (property test)"
  status: done
  where: packages/streams/src/wire/open.ts
  proof:
    - test: "packages/streams/test/core/lane-names.test.ts > never collide, whatever separators are in them, and count for their application alone"
    - test: "packages/streams/test/wire/hello.test.ts > decode to what was encoded"
- id: 1.3.1
  owed: "every map, queue and table has a limit: streams, pending requests, dial attempts, deduplication, dead letters; docs/options.md lists them with default and what happens at the limit"
  status: done
  where: packages/messaging/src/options.ts
  proof:
    - test: "packages/store/test/sqlite-store.test.ts > refuses new messages when it is full, and takes them again when others are done"
    - test: "packages/messaging/test/driver/sending.test.ts > when there is no room: trySend at once, send after its time"
    - test: "packages/messaging/test/driver/requests.test.ts > refuses one more at the caller when too many wait"
    - test: "packages/messaging/test/driver/isolation.test.ts > leaves the answer OVERLOAD for those beyond the queue, without any time passing"
- id: 1.3.2
  owed: "memory budget per node; near it the node sheds bulk first, refuses with MEMORY_PRESSURE, reports degraded, recovers"
  status: done
  where: packages/messaging/src/core/memory-budget.ts
  note: "Two budgets: unfinished work, and what connections hold. The second one pushes back with BACKPRESSURE."
  proof:
    - test: "packages/messaging/test/driver/isolation.test.ts > messages give way first, then requests, and the node goes on when it is free"
    - test: "packages/messaging/test/driver/isolation.test.ts > sends that would have to wait are refused before they are accepted"
    - test: "packages/messaging/test/driver/isolation.test.ts > the node’s own business goes on"
    - test: "packages/nodosum/test/held-bytes.test.ts > a node whose peer takes nothing keeps room for what is no bulk, says so in health, and recovers"
- id: 1.3.3
  owed: "frame and packet buffers come from pools"
  status: done
  where: packages/streams/src/core/slab-pool.ts
  proof:
    - test: "packages/transport-quic/test/driver/packet-sender.test.ts > uses the buffers of packets again once the socket has sent them, and not before"
    - test: "packages/streams/test/core/send-stream.test.ts > uses its buffers again once they are acknowledged, and none that an older connection may still read"
- id: 1.3.4
  owed: "bytes buffered per stream, connection and node are capped in both directions"
  status: done
  where: packages/streams/src/core/byte-budget.ts
  proof:
    - test: "packages/streams/test/driver/budgets.test.ts > bound what its lanes keep while readers stand still, and come back when all has arrived"
    - test: "packages/streams/test/core/byte-budget.test.ts > is bounded for the node, and each has its minimum all the same"
    - test: "packages/streams/test/core/byte-budget.test.ts > is bounded for all lanes together, and each lane keeps what it started with"
    - test: "packages/streams/test/driver/resuming.test.ts > takes messages meanwhile, up to its limit"
    - test: "chaos/test/stopped-reader.test.ts > keeps no more than a lane may over %s, and others go on"
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
- id: 1.4.1
  owed: "every timeout is a documented option"
  status: partial
  where: packages/nodosum/src/node-schema.ts
  note: "The times for joining, probing, dialing, replacing, sending, draining and closing are options. A few are fixed: an address has 1 s to answer by UDP before TCP is tried, and 1 s to accept a TCP connection; a node has 5 s to answer a comparison of gossip keys; a missing membership event counts as lost after 5 s; a QUIC Retry token is valid for 10 s."
  proof:
    - doc: "docs/options.md"
- id: 1.4.2
  owed: "every buffer, queue and window size is a documented option"
  status: partial
  note: "The queues, buffers and windows of pool, lanes, messaging and streams are options. Fixed are what an HTTP/2 stream hands to the system at once (128 KiB), the buffers of both transports in which small chunks are gathered (16 KiB), and the one into which QUIC reads (128 KiB)."
  proof:
    - doc: "docs/options.md"
- id: 1.4.3
  owed: "profiles development, small, medium, large; each value and its reason in the reference"
  status: done
  where: packages/nodosum/src/profile-defaults.ts
  proof:
    - test: "packages/nodosum/test/profiles.test.ts > has the defaults that its page shows: %s"
    - test: "packages/nodosum/test/profiles.test.ts > says how much unfinished work a running node holds: %s, %i MiB"
    - doc: "docs/profiles.md"

# 2 Reliability and fault tolerance
- id: 2.1.1
  owed: "no silent drop anywhere: bounded queues with backpressure to the sender; the conservation equation holds"
  status: done
  where: packages/messaging/src/driver/outbound-messages.ts
  proof:
    - test: "packages/messaging/test/driver/outcomes.test.ts > holds at every step of a run with cuts, refusals and failures"
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
    - test: "chaos/test/guarantees/setups.test.ts > cover every pair of values, except exactly those that cannot exist"
    - test: "packages/messaging/test/driver/quotas.test.ts > wait, in their order, and none is lost"
    - test: "packages/nodosum/test/deaths.test.ts > messages that it had not handled are reported within seconds"
- id: 2.1.2
  owed: "at-least-once: durable until handled, expired or dead-lettered, across crashes of either side"
  status: done
  where: packages/messaging/src/driver/outbox.ts
  proof:
    - test: "chaos/test/stored/stored.test.ts > are all handled although their senders and receivers are killed"
    - test: "packages/messaging/test/driver/stored-messages.test.ts > is kept while nobody runs the application, and handled with the id that send gave"
    - test: "packages/messaging/test/driver/stored-messages.test.ts > becomes a dead letter when its time is over"
    - test: "packages/store/test/sqlite-store.test.ts > has everything that it confirmed before its process was killed"
    - test: "packages/nodosum/test/synced-messages.test.ts > is synced to disk before send resolves, also after a restart"
    - test: "packages/nodosum/test/full-store.test.ts > restarts, delivers everything when a worker returns, and accepts messages again"
- id: 2.1.3
  owed: "FIFO per (sender incarnation, stream, receiver incarnation), kept over reconnects"
  status: done
  where: packages/streams/src/core/session-core.ts
  proof:
    - test: "packages/streams/test/driver/resuming.test.ts > goes on over another one: nothing is lost, repeated or out of order"
    - test: "chaos/test/replaced-connections.test.ts > loses, repeats and reorders nothing over %s"
    - test: "chaos/test/simulate/sessions.test.ts > are all noticed, and the same runs hold without them"
    - test: "packages/nodosum/test/broken-connections.test.ts > end just so while their lanes close when idle and open again"
- id: 2.1.4
  owed: "confirmations: accepted, received, handled"
  status: done
  where: packages/messaging/src/driver/peer-lane.ts
  proof:
    - test: "packages/messaging/test/driver/sending.test.ts > resolves as the confirmation says"
    - test: "packages/nodosum/test/cluster.test.ts > send, broadcast and request, and all of it arrives"
- id: 2.1.5
  owed: "idempotency keys and duplicate suppression with a stated window"
  status: done
  where: packages/messaging/src/driver/keyed-calls.ts
  note: "The owner of a key remembers it for 10 minutes. For requests, that is in memory: after its death, the next owner can run the handler again. With PostgreSQL, effects happen once for 30 days."
  proof:
    - test: "packages/nodosum/test/idempotency-keys.test.ts > gives orders that come to all nodes at the same moment one effect and one answer"
    - test: "packages/nodosum/test/idempotency-keys.test.ts > is remembered by a receiver that was killed, and when its sender has started again"
    - test: "packages/messaging/test/driver/idempotency-keys.test.ts > is refused with another payload or method, whatever the order of its properties"
    - test: "packages/messaging/test/driver/idempotency-keys.test.ts > is forgotten after the window, and refused while too many are remembered"
    - test: "packages/nodosum/test/transactions.test.ts > have their effects once, although half of the handlers fail after the commit"
    - test: "packages/nodosum/test/transactions.test.ts > have their effects once for an idempotency key, whichever node handles them"
    - test: "packages/messaging/test/driver/stored-messages.test.ts > runs its handler once, although the session ends before the sender hears of it"
- id: 2.1.6
  owed: "dead letter queue: durable, listed, inspected, replayed (dry run, rate limit), purged, exported"
  status: done
  where: packages/messaging/src/driver/dead-letters.ts
  note: "By API, and for the whole cluster at the admin port, on its page, and with nodosum dead-letters."
  proof:
    - test: "packages/messaging/test/driver/stored-messages.test.ts > becomes a dead letter that can be read, replayed and purged"
    - test: "packages/messaging/test/driver/stored-messages.test.ts > is replayed no faster than wanted"
    - test: "packages/messaging/test/driver/dead-letters.test.ts > are found, exported, replayed and purged by method"
    - test: "apps/cli/test/dead-letters.test.ts > exports them as lines of JSON, for their owner alone"
    - test: "apps/dashboard/test/page.test.ts > are counted, then replayed or deleted once their application is typed"
- id: 2.2.1
  owed: "atomic broadcast: all members of the frozen view or none; a doubtful outcome is reported"
  status: done
  where: packages/quorum/src/driver/atomic-coordinator.ts
  proof:
    - test: "packages/quorum/test/atomic.test.ts > stays one when any process dies at any step, or the voters at any change"
    - test: "packages/nodosum/test/atomic-broadcasts.test.ts > is handled by nobody when one member cannot store it, and says which"
    - test: "packages/nodosum/test/atomic-postgres.test.ts > is handled by every member, with firstTime true once at each and the same key at all"
    - test: "packages/quorum/test/decisions.test.ts > block no broadcast, also of a new process, and all stay known"
    - test: "chaos/test/atomic.test.ts > reach all nodes or none, although their senders, members and voters are killed"
- id: 2.2.2
  owed: "retry policy: exponential backoff, full jitter, budget, per call or application"
  status: done
  where: packages/messaging/src/driver/request-call.ts
  proof:
    - test: "packages/messaging/test/driver/retry-policy.test.ts > is sent at most attemptsMax times, by option and by call"
    - test: "packages/messaging/test/driver/retry-policy.test.ts > ends with its own error when the retry budget is used up, which is counted"
    - test: "packages/messaging/test/driver/retry-policy.test.ts > after its handler threw only when it is idempotent and the error says so"
    - test: "packages/nodosum/test/deaths.test.ts > an idempotent request that it had is sent once more, and no third process dies of it"
    - test: "packages/nodosum/test/deaths.test.ts > idempotent requests to its keys are answered by the next owners, with default options"
    - test: "packages/messaging/test/core/budgets.test.ts > allows a share of the requests of the last ten seconds"
- id: 2.2.3
  owed: "circuit breaker per peer, visible in metrics and admin"
  status: done
  where: packages/transport/src/adapters/circuit-breaker.ts
  proof:
    - test: "packages/transport/test/adapters/circuit-breaker.test.ts > opens with a failure, lets one through after the pause, and closes with a success"
    - test: "packages/transport/test/driver/pool-dialing.test.ts > fails fast for a while after a failure, longer after each, and says why"
    - test: "packages/messaging/test/driver/breakers.test.ts > opens with timeouts, says how long, tries once and closes with an answer"
    - test: "packages/messaging/test/driver/breakers.test.ts > is why anyNode asks others, and nearest the next"
    - test: "packages/nodosum/test/targets.test.ts > shows in health, metrics and admin port of those who ask, and is asked again"
- id: 2.2.4
  owed: "backpressure reaches the sending application as a promise or a coded error"
  status: done
  where: packages/messaging/src/driver/peer-lane.ts
  proof:
    - test: "packages/messaging/test/driver/sending.test.ts > when there is no room: trySend at once, send after its time"
    - test: "packages/nodosum/test/cluster.test.ts > keep the order of one sender, through backpressure"
    - test: "packages/messaging/test/driver/closed-lanes.test.ts > rejects what was sent on it and what waits for it with a code, and nothing else"
- id: 2.2.5
  owed: "degraded modes: without a store, without admin, or with part of the cluster unreachable, a node does what it can and says so in health"
  status: done
  where: packages/nodosum/src/health.ts
  note: "Health shows members that do not answer, a missing QUIC, a missing, full or failing store, low memory and used-up error budgets, and everything else continues. An admin port that is taken stops the start, as any port does."
  proof:
    - test: "packages/store/test/damaged-files.test.ts > loses only the messages in the damaged page"
    - test: "packages/nodosum/test/targets.test.ts > shows in health, metrics and admin port of those who ask, and is asked again"
    - test: "packages/nodosum/test/degraded.test.ts > a node without a store and an admin port refuses only what needs them, and says what it lacks"
    - test: "packages/nodosum/test/data-directory.test.ts > is missed by nobody when the disk is full or read-only: health and log say so with a code"
    - test: "chaos/test/relays.test.ts > go on through others, also when the relay is killed: $transport, $blocked"
- id: 2.3.1
  owed: "createNode rejects when a listener, store or certificate fails, and leaves nothing half-started"
  status: done
  where: packages/nodosum/src/create-node.ts
  proof:
    - test: "packages/nodosum/test/create-node.test.ts > when the port is taken"
    - test: "packages/nodosum/test/stored-messages.test.ts > do not start with messages that another process has open"
    - test: "packages/nodosum/test/create-node.test.ts > when the certificate is from another CA"
    - test: "packages/nodosum/test/create-node.test.ts > when no cluster can be joined in time, and says what was tried"
    - test: "packages/nodosum/test/ending.test.ts > ends by itself when createNode rejects, and leaves no file behind"
- id: 2.3.2
  owed: "undecodable input: bounded count, then the stream closes with a code; never an endless loop"
  status: done
  where: packages/messaging/src/driver/inbound-messages.ts
  proof:
    - test: "packages/messaging/test/driver/outcomes.test.ts > are rejected one by one, until the session ends"
    - test: "packages/streams/test/wire/frames.test.ts > never throw, and hold no more than one frame of rubbish"
- id: 2.3.3
  owed: "every callback, timer and task is supervised: a throw is logged, counted, isolated; no unhandled rejection"
  status: done
  where: packages/kernel/src/core/supervisor.ts
  proof:
    - test: "packages/kernel/test/core/supervisor.test.ts > does not throw; the failure is logged, counted and reported"
    - test: "packages/nodosum/test/supervised-scheduler.test.ts > logs and counts a timer or turn that throws, and runs the others"
    - test: "packages/transport-quic/test/conformance.test.ts > a callback that throws ends its connection and nothing else"
    - test: "packages/nodosum/test/ending.test.ts > ends by itself after close, without unhandled rejections"
- id: 2.3.4
  owed: "errors carry stable code, class (temporary, permanent, overload, ambiguous, security), cause, and whether to retry"
  status: done
  where: packages/kernel/src/core/error-catalog.ts
  proof:
    - test: "packages/kernel/test/core/nodosum-error.test.ts > carries code, class, retryable, details and cause"
    - test: "packages/nodosum/test/coming-and-going.test.ts > is held back, and both sides say so, why, and until when"
    - test: "packages/nodosum/test/starting.test.ts > says so in the log while it waits, and in the error"
    - check: "error codes, both ways"
    - doc: "docs/errors.md"
- id: 2.3.5
  owed: "error budget per peer and application; burn feeds breakers and alerts"
  status: done
  where: packages/messaging/src/core/error-budget.ts
  note: "A breaker opens by the burn of the last ten seconds: its breakerErrorShare is 50 times the default errorBudgetShare. It does not open by the burn of the long window, because a node that answers most requests is better than none."
  proof:
    - test: "packages/messaging/test/driver/breakers.test.ts > is also that of each node, and shows one whose failures others made good"
    - test: "packages/nodosum/test/targets.test.ts > only now and then is named in health and metrics before it has a breaker open"
    - test: "packages/messaging/test/core/budgets.test.ts > burns with failures, and says nothing of a few requests"
    - test: "packages/nodosum/test/targets.test.ts > shows in health, metrics and admin port of those who ask, and is asked again"
    - test: "packages/observability/test/prometheus/alerts.test.ts > %s fires with its fault, and not before"
- id: 2.4.1
  owed: "health endpoint for load balancers"
  status: done
  where: packages/admin/src/adapters/routes/health-routes.ts
  proof:
    - test: "packages/admin/test/http-api.test.ts > answers probes to everybody, with reasons only to readers"
    - test: "packages/nodosum/test/admin.test.ts > answers before the node has joined"
- id: 2.4.2
  owed: "liveness and readiness differ: live never depends on peers"
  status: done
  where: packages/nodosum/src/probes.ts
  proof:
    - test: "packages/nodosum/test/probes.test.ts > a server answers from the call of createNode to the end of the node"
    - test: "packages/nodosum/test/probes.test.ts > a node stays live and ready when all others are gone"
    - test: "packages/nodosum/test/probes.test.ts > a loop that stands still is not live; later it is, and health remembers for a minute"
- id: 2.4.3
  owed: "health lists each dependency: membership, transport, store, certificates, event loop"
  status: done
  where: packages/nodosum/src/health.ts
  proof:
    - test: "packages/nodosum/test/stored-messages.test.ts > hand over what was sent before both of them were restarted"
    - test: "packages/nodosum/test/cluster.test.ts > are healthy, and say which member does not answer"
    - test: "packages/nodosum/test/probes.test.ts > a loop that stands still is not live; later it is, and health remembers for a minute"
- id: 2.4.4
  owed: "self-healing: rejoin, reconnect, replace stalled connections, restart failed workers, all counted"
  status: done
  where: packages/nodosum/src/wiring.ts
  note: "Nodes rejoin, sessions reconnect, stalled connections are replaced, and the membership file is written again. The thread that writes stored messages is started again."
  proof:
    - test: "packages/nodosum/test/ending.test.ts > is noticed within 15 s, and seen again when it returns"
    - test: "packages/nodosum/test/starting.test.ts > forms the cluster again by what the data directories know"
    - test: "packages/nodosum/test/coming-and-going.test.ts > hears for how long when it was %s"
    - test: "packages/nodosum/test/coming-and-going.test.ts > is missed for some minutes, and then forgotten by health"
    - test: "packages/nodosum/test/broken-connections.test.ts > each end once, and the books balance, whatever the order of events"
    - test: "packages/streams/test/driver/resuming.test.ts > is given up when it works no more: what was on it goes over the next"
    - test: "packages/nodosum/test/stalls.test.ts > for 5 s may be declared dead, comes back as the same process, and accuses nobody"
    - test: "packages/membership/test/driver/snapshot-writer.test.ts > are written once there is room, also when nothing has changed since"
    - test: "packages/nodosum/test/stored-messages.test.ts > lose nothing when the thread that writes them ends: it is started again, counted and in health"
- id: 2.5.1
  owed: "partitions are survived and always heal; both sides' views converge"
  status: done
  where: packages/membership
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
    - test: "packages/membership/test/cluster.test.ts > that splits in two heals to one view (seeds gone: %s)"
    - test: "packages/membership/test/failure-detector.test.ts > is contacted again, as long as it is remembered"
    - test: "packages/membership/test/repair.test.ts > pings a member that another node reports as gone, and does not declare it failed"
    - test: "chaos/test/simulate/run-scenario.test.ts > that is split is one again after it has healed, also when discovery finds nobody"
    - test: "chaos/test/simulate/run-scenario.test.ts > becomes one of groups that formed apart, and takes in who joins while others die"
    - test: "chaos/test/simulate/run-scenario.test.ts > finds itself again by what its nodes kept, but for those who had left"
    - test: "chaos/test/simulate/run-scenario.test.ts > kill nobody who is healthy, and end in one view, for thirty seeds"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "chaos/test/relays.test.ts > go on through others, also when the relay is killed: $transport, $blocked"
    - test: "chaos/test/relays.test.ts > go over to another relay when theirs drains"
- id: 2.5.2
  owed: "failure detection with stated time bounds and false-positive rate"
  status: done
  where: packages/membership/src/core/failure-detector.ts
  proof:
    - doc: packages/membership/README.md
    - test: "packages/nodosum/test/ending.test.ts > is told from a slow one by its host, which refuses connections"
    - test: "packages/membership/test/port-checks.test.ts > is only suspected if this node never reached its port, as without a port mapping"
    - test: "packages/membership/test/failure-detector.test.ts > lasts as long as its confirmations ask for (%o)"
    - test: "packages/nodosum/test/coming-and-going.test.ts > shows between its pauses, however long that goes on"
    - test: "chaos/test/simulate/run-scenario.test.ts > notices crashes within the times that are stated, at any size"
    - test: "chaos/test/simulate/run-scenario.test.ts > notices crashes where every link loses half of its packets, with no false death"
    - test: "chaos/test/simulate/run-scenario.test.ts > loses nobody to the loss of packets"
    - test: "chaos/test/simulate/run-scenario.test.ts > declares no healthy node dead where one of eight hardly gets the processor"
    - test: "packages/membership/test/cluster.test.ts > is failed everywhere within 15 s, and nobody else is (%s)"
    - test: "packages/membership/test/cluster.test.ts > that loses every tenth packet kills nobody in 5 minutes (%s)"
    - test: "packages/nodosum/test/ending.test.ts > is noticed within 15 s, and seen again when it returns"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "packages/nodosum/test/stalls.test.ts > for 3 s, blocked or stopped, is not declared dead, accuses nobody, and doubts itself"
    - test: "packages/nodosum/test/without-udp.test.ts > who talks is not accused; who falls silent is"
- id: 2.5.3
  owed: "quorum-gated operations over configured voters; a minority refuses within 2 s"
  status: done
  where: packages/quorum
  proof:
    - test: "packages/quorum/test/registers.test.ts > go on in the majority, and are refused in the minority within 2 s"
    - test: "packages/quorum/test/simulation.test.ts > is one register, for sixty seeds"
    - test: "packages/quorum/test/voters.test.ts > gets another node for a dead one, while locks are held"
    - test: "packages/nodosum/test/locks.test.ts > get another voter for a dead one, while a singleton runs"
    - test: "packages/nodosum/test/locks.test.ts > waits for the lease of the last holder, and continues its tokens"
    - test: "packages/quorum/test/empty-disks.test.ts > grants nothing if it discovers the others within a lease"
    - test: "packages/quorum/test/same-version.test.ts > a renewal counts as new when a failed renewal had the same version"
    - test: "packages/quorum/test/dead-holder.test.ts > the lock of a dead holder is free after one lease"
    - test: "packages/nodosum/test/synced-votes.test.ts > is synced to disk before the voter responds, also after a restart"
    - test: "packages/quorum/test/locks.test.ts > is lost by a node that is cut off, before another one has it"
    - test: "packages/nodosum/test/locks.test.ts > refuse where too few of them are, and say so in health"
    - test: "chaos/test/locks.test.ts > is with one of five nodes, whatever happens to them"
- id: 2.5.4
  owed: "reconnection with resume: no loss, no reordering"
  status: done
  where: packages/streams/src/driver/session.ts
  proof:
    - test: "packages/streams/test/driver/resuming.test.ts > goes on over another one: nothing is lost, repeated or out of order"
    - test: "packages/nodosum/test/broken-connections.test.ts > each end once, and the books balance, whatever the order of events"
    - test: "packages/nodosum/test/proxy-restarts.test.ts > the quarantine after repeated restarts does not keep a session from resuming"
    - test: "chaos/test/replaced-connections.test.ts > loses, repeats and reorders nothing over %s"
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
    - test: "packages/nodosum/test/forgotten-connection.test.ts > says that it knows nothing of its connections, and their sessions end at once"
    - test: "packages/transport-quic/test/driver/lifecycle.test.ts > loses nothing on a network that loses packets"
    - test: "packages/nodosum/test/broken-connections.test.ts > end just so while their lanes close when idle and open again"
- id: 2.5.5
  owed: "active probes measure RTT, loss and stalls per connection"
  status: done
  where: packages/transport/src/driver/pool-maintenance.ts
  proof:
    - test: "packages/transport/test/driver/pool-health.test.ts > is asked for with pings, whose round trips can be inspected"
    - test: "packages/transport/test/driver/pool-health.test.ts > is lost when a ping is owed an answer and nothing comes: closed and opened again"
    - test: "packages/transport/test/core/connection-health.test.ts > does not count time in which nobody looked: this process may have stood still"
    - test: "packages/transport-quic/test/conformance.test.ts > ping measures the round trip, from both ends and several at once"
    - test: "packages/transport-quic/test/driver/forged-packets.test.ts > are not counted as received from the peer"

# 3 Observability
- id: 3.1.1
  owed: "connections: transitions by state, active gauge, duration, errors by type"
  status: done
  where: packages/observability/src/core/connection-metrics.ts
  proof:
    - test: "packages/nodosum/test/metrics-text.test.ts > say who is there, what connections and lanes did, and until when it may take part"
- id: 3.1.2
  owed: "streams: transitions, active, lifetime, leaked"
  status: done
  where: packages/observability/src/core/connection-metrics.ts
  proof:
    - test: "packages/nodosum/test/metrics-text.test.ts > say who is there, what connections and lanes did, and until when it may take part"
- id: 3.1.3
  owed: "messages: sent, received, dropped by reason, size, latency"
  status: done
  where: packages/observability/src/core/application-metrics.ts
  proof:
    - test: "packages/nodosum/test/metrics-text.test.ts > say how its messages ended, how large they were and how long they took"
    - test: "packages/nodosum/test/metrics-text.test.ts > say that messages are lost with the process that did not confirm them"
- id: 3.1.4
  owed: "requests: count by status, duration, pending"
  status: done
  where: packages/observability/src/core/application-metrics.ts
  proof:
    - test: "packages/nodosum/test/metrics-text.test.ts > say how its requests ended and how long they took"
- id: 3.1.5
  owed: "resources: event loop lag and utilisation, handles, memory by kind, size of every bounded map"
  status: done
  where: packages/observability/src/core/process-metrics.ts
  proof:
    - test: "packages/observability/test/adapters/prometheus.test.ts > has counters, gauges and histograms in base units, each with the cluster"
    - test: "packages/nodosum/test/tables.test.ts > the sizes of all tables are in the metrics, also those of the queues of single lanes"
    - check: "counted tables"
- id: 3.1.6
  owed: "membership: cluster size, health, gossip messages, suspicion and refutation counts"
  status: done
  where: packages/membership/src/core/counters.ts
  proof:
    - test: "packages/membership/test/driver/membership-service.test.ts > carries views, events, tags and estimates from one node to another"
    - test: "packages/membership/test/probes.test.ts > that fails says something of this node only if helpers are silent (%o)"
    - test: "packages/membership/test/counters.test.ts > of packets are those of the network"
    - test: "packages/membership/test/counters.test.ts > of suspicions and failures are the changes that were told"
    - test: "packages/membership/test/counters.test.ts > of refutations are the steps of the own incarnation, and each costs health"
    - test: "packages/nodosum/test/metrics-text.test.ts > say who is there, what connections and lanes did, and until when it may take part"
- id: 3.2.1
  owed: "OpenTelemetry spans for send, receive, request, handle"
  status: done
  where: packages/observability/src/adapters/open-telemetry.ts
  proof:
    - test: "packages/nodosum/test/tracing.test.ts > one trace follows a request over three nodes, with its retry, and user spans are part of it"
    - test: "packages/nodosum/test/tracing.test.ts > a message continues the trace, and each receiver of a broadcast links to it"
    - test: "packages/nodosum/test/tracing.test.ts > a stream is one span at each end, from the first item to the last"
- id: 3.2.2
  owed: "W3C trace context crosses nodes and relays"
  status: done
  where: packages/messaging/src/driver/traced.ts
  proof:
    - test: "chaos/test/relays.test.ts > send the first message before the direct way has timed out, and its trace goes along"
    - test: "packages/nodosum/test/tracing.test.ts > one trace follows a request over three nodes, with its retry, and user spans are part of it"
- id: 3.2.3
  owed: "span attributes: node, application, size, stream"
  status: done
  where: packages/observability/src/core/trace-names.ts
  proof:
    - test: "packages/nodosum/test/tracing.test.ts > one trace follows a request over three nodes, with its retry, and user spans are part of it"
- id: 3.2.4
  owed: "sampling configurable; near-zero cost with no tracer registered"
  status: done
  where: packages/nodosum/src/tracer-watch.ts
  proof:
    - test: "packages/nodosum/test/tracing.test.ts > a tracer may come and go while the node runs, and without one handlers see nothing"
    - benchmark: "h2-request-64"
- id: 3.3.1
  owed: "structured logs everywhere, one vocabulary of event names"
  status: done
  where: packages/kernel/src/core/log-events.ts
  proof:
    - check: "log events, both ways"
    - test: "packages/nodosum/test/logs.test.ts > %s writes lines with the standard fields"
- id: 3.3.2
  owed: "levels used consistently; the level can be changed live"
  status: done
  where: packages/kernel/src/core/log-events.ts
  proof:
    - check: "log events, both ways"
    - test: "packages/nodosum/test/reconfigure.test.ts > changes what the default logger writes"
- id: 3.3.3
  owed: "correlation ids across nodes"
  status: done
  where: packages/messaging/src/driver/handler-calls.ts
  proof:
    - test: "packages/nodosum/test/correlation.test.ts > what follows from a request has its correlation id, whatever kind of call it is"
    - test: "packages/nodosum/test/correlation.test.ts > another attempt has the correlation id of the first"
- id: 3.3.4
  owed: "sampling and rate limiting of high-volume logs"
  status: done
  where: packages/kernel/src/core/repeated-lines.ts
  proof:
    - test: "packages/kernel/test/core/repeated-lines.test.ts > become one at once and one with their number"
    - test: "packages/kernel/test/core/repeated-lines.test.ts > become a hundred, and one with the number of the others"
- id: 3.3.5
  owed: "JSON lines with standard field names"
  status: done
  where: packages/kernel/src/adapters/json-logger.ts
  proof:
    - test: "packages/nodosum/test/logs.test.ts > %s writes lines with the standard fields"
- id: 3.3.6
  owed: "payloads and secrets never logged by default"
  status: done
  where: packages/kernel/src/core/error-fields.ts
  proof:
    - test: "packages/nodosum/test/secrets.test.ts > no secret and no payload is in logs at level debug, metrics, traces or health, whatever fails"
- id: 3.4.1
  owed: "GET /debug/connections, /debug/streams, /debug/applications, /debug/pending-requests, POST /debug/drain"
  status: done
  where: packages/admin/src/adapters/routes
  proof:
    - test: "packages/nodosum/test/admin.test.ts > any node answers for the whole cluster, and lets another one drain"
    - test: "packages/admin/test/http-api.test.ts > tells about other nodes too, and acts on them"
- id: 3.4.2
  owed: "CPU profile, heap snapshot, event loop report on demand, also in pprof form"
  status: done
  where: packages/admin/src/adapters/diagnostics
  proof:
    - test: "packages/admin/test/adapters/pprof.test.ts > writes a CPU profile that pprof reads, with the time of each stack"
    - test: "packages/admin/test/adapters/pprof.test.ts > writes who allocated what still lives"
- id: 3.4.3
  owed: "connection dump"
  status: done
  where: packages/admin/src/adapters/routes/debug-routes.ts
  proof:
    - test: "packages/nodosum/test/admin.test.ts > shows no secret and no payload anywhere"
- id: 3.4.4
  owed: "stream dump with keys and last activity"
  status: done
  where: packages/admin/src/adapters/routes/debug-routes.ts
  proof:
    - test: "packages/nodosum/test/admin.test.ts > any node answers for the whole cluster, and lets another one drain"
- id: 3.5.1
  owed: "critical alerts: connection failures > 5 %, drops > 0.1 %, request timeouts > 1 %, memory growth, cluster size divergence"
  status: done
  where: packages/observability/prometheus/nodosum.rules.yml
  proof:
    - test: "packages/observability/test/prometheus/alerts.test.ts > %s fires with its fault, and not before"
    - test: "packages/nodosum/test/prometheus.test.ts > Prometheus scrapes a cluster, and an alert fires with a fault and ends with it"
- id: 3.5.2
  owed: "warning alerts: churn, stream growth, pending requests, slow processing; all tested with promtool"
  status: done
  where: packages/observability/prometheus/nodosum.rules.yml
  proof:
    - test: "packages/observability/test/prometheus/alerts.test.ts > %s fires with its fault, and not before"

# 4 Security
- id: 4.1.1
  owed: "mutual TLS on every transport, checked on both sides"
  status: done
  where: packages/transport-h2/src/driver/peer-check.ts
  proof:
    - test: "packages/transport-quic/test/conformance.test.ts > a dialer without a certificate is refused"
    - test: "packages/transport-quic/test/conformance.test.ts > both ends know each other by their certificates"
    - test: "packages/transport-quic/test/driver/authentication.test.ts > refuses an acceptor whose certificate comes from another CA"
    - test: "packages/transport-h2/test/conformance.test.ts > a dialer without a certificate is refused"
    - test: "packages/transport-h2/test/conformance.test.ts > both ends know each other by their certificates"
    - test: "packages/transport-h2/test/driver/authentication.test.ts > lead to refusals that the refused dialer can read"
- id: 4.1.2
  owed: "certificates and CA reload without restart or lost message"
  status: done
  where: packages/nodosum/src/own-certificate.ts
  proof:
    - test: "packages/nodosum/test/certificate-files.test.ts > files as %s leaves them are used when they are renewed, and no message is lost"
    - test: "packages/nodosum/test/certificate-files.test.ts > a new certificate without its key is waited for, and reported when the key does not come"
    - test: "packages/nodosum/test/file-watch.test.ts > a file is noticed where the system reports nothing: its directory is missing at first"
    - test: "packages/nodosum/test/connections.test.ts > reach every connection without a lost message, reloaded by both ends at once, while messages go both ways: %s"
    - test: "packages/nodosum/test/reload-at-once.test.ts > lose nothing and have moved soon, over %s path"
    - test: "packages/transport/test/driver/pool-lifetime.test.ts > is replaced from here when the peer has not done it in time"
    - test: "packages/nodosum/test/connections.test.ts > that cannot be used are refused and change nothing"
- id: 4.1.3
  owed: "strict validation; no switch turns it off"
  status: done
  where: packages/security/src/adapters/peer-verifier.ts
  proof:
    - test: "packages/transport-h2/test/driver/authentication.test.ts > are checked although the environment tells Node not to"
    - test: "packages/transport-h2/test/driver/authentication.test.ts > that resumes an earlier TLS session is refused: it proves nothing now"
    - test: "packages/transport-h2/test/conformance.test.ts > another node than the one that was dialed is refused"
    - test: "packages/transport-quic/test/conformance.test.ts > a dialer without a certificate is refused"
    - test: "packages/transport-quic/test/conformance.test.ts > another node than the one that was dialed is refused"
    - test: "packages/transport-quic/test/driver/resumption.test.ts > cannot be resumed: nobody gets in without showing a certificate now"
    - test: "packages/transport-quic/test/adapters/quiche-binding.test.ts > is told everything that keeps a connection from stalling, and nothing that opens a door"
    - test: "packages/transport-quic/test/conformance.test.ts > an acceptor of another protocol version is refused with a coded error"
    - check: "no switch loosens validation"
    - test: "packages/transport/test/core/identify-peer.test.ts > is nobody when verifyPeer throws, whatever it throws"
- id: 4.1.4
  owed: "expiry gauge, health check and alert"
  status: done
  where: packages/nodosum/src/health.ts
  proof:
    - test: "packages/nodosum/test/probes.test.ts > a certificate %s is judged by the share that is left"
    - test: "packages/nodosum/test/metrics-text.test.ts > say who is there, what connections and lanes did, and until when it may take part"
    - test: "packages/observability/test/prometheus/alerts.test.ts > %s fires with its fault, and not before"
- id: 4.1.5
  owed: "revocation: signed CRL or deny list; live connections of a revoked node close within 5 s"
  status: done
  where: packages/nodosum/src/revocations.ts
  proof:
    - test: "packages/nodosum/test/revocation.test.ts > under full traffic is out within 5 s and cannot come back, and nobody else loses a message: %s"
    - test: "packages/nodosum/test/revocation.test.ts > is refused by both ends, and its node goes on with another one"
    - test: "packages/nodosum/test/revocation.test.ts > is refused through a relay, by the node that knows of it, and not by the relay"
    - test: "packages/nodosum/test/revocation.test.ts > is learned from a list of the CA in a file; a forged or an older list changes nothing"
    - test: "packages/security/test/adapters/revocation-list.test.ts > a changed byte anywhere is noticed"
    - test: "packages/security/test/adapters/revocation-list.test.ts > is read whole: %s"
    - test: "packages/nodosum/test/revocation-bundles.test.ts > keeps out the nodes that any list revokes, directly or through their CA: %s, %s"
- id: 4.2.1
  owed: "cluster key authenticates gossip, with replay protection"
  status: done
  where: packages/security/src/adapters/packet-seal.ts
  proof:
    - test: "packages/security/test/adapters/packet-seal.test.ts > is refused after any change of any bit"
    - test: "packages/security/test/adapters/packet-seal.test.ts > opens once, in any order within 1,024, and never again"
    - test: "packages/nodosum/test/create-node.test.ts > keeps strangers out: another gossip key, another CA"
    - test: "packages/transport-quic/test/driver/silent-port.test.ts > is silent to a sealed handshake that was cut, changed, or sealed with another key"
    - test: "packages/transport-quic/test/driver/silent-port.test.ts > that comes again opens nothing, from a stranger or from the member itself"
    - test: "packages/nodosum/test/refused-packets.test.ts > sealed with a key that the cluster has removed"
    - test: "packages/nodosum/test/refused-packets.test.ts > that came before"
    - test: "packages/nodosum/test/refused-packets.test.ts > with one bit flipped, whichever"
- id: 4.2.2
  owed: "ACL per application: who may send or request what, enforced by the receiver"
  status: done
  where: packages/messaging/src/driver/access-gate.ts
  proof:
    - test: "packages/nodosum/test/access.test.ts > hold for each use of each one, where certificates name %s"
    - test: "packages/nodosum/test/access.test.ts > judge the node that calls, and not those that forward its connection"
    - test: "packages/security/test/core/access-rules.test.ts > gives as many rights as its rules together, in any order"
    - test: "packages/messaging/test/driver/access.test.ts > a stream ends when other rules forbid it"
    - test: "packages/messaging/test/driver/access.test.ts > goes only to a node that may send it, and only if its sender may"
- id: 4.2.3
  owed: "ACL for joining nodes"
  status: done
  where: packages/nodosum/src/access.ts
  proof:
    - test: "packages/nodosum/test/access.test.ts > keep out the nodes that they do not name, until they do"
    - test: "packages/nodosum/test/access.test.ts > name the roles of certificates that nodes share"
    - test: "packages/membership/test/admission.test.ts > tells a refused node the reason, and does not add it"
    - test: "packages/membership/test/admission.test.ts > is also asked about nodes that others tell of"
    - test: "packages/membership/test/driver/membership-service.test.ts > ends joining at once when a member does not admit it, and says why"
    - test: "chaos/test/simulate/run-scenario.test.ts > lets nobody take part whom its members do not admit, also when they only hear of it"
    - test: "packages/nodosum/test/admission.test.ts > is no member there and gets no connection over %s, and both ends say why"
- id: 4.2.4
  owed: "audit log of every allow, deny, rotation, drain and ban; tamper-evident"
  status: done
  where: packages/security/src/adapters/audit-log.ts
  proof:
    - test: "packages/nodosum/test/audit.test.ts > writes who joined, what was changed, and what was refused"
    - test: "packages/nodosum/test/audit.test.ts > changes nothing while a required log cannot be written"
    - test: "packages/security/test/adapters/verify-audit.test.ts > has a fault for any changed byte"
    - test: "packages/security/test/adapters/verify-audit.test.ts > names a line that is gone, and lines that have changed places"
    - test: "apps/cli/test/audit.test.ts > says whether an audit log is whole, and shows it"
- id: 4.2.5
  owed: "key rotation without downtime, driven from the CLI"
  status: done
  where: apps/cli/src/commands/keys.ts
  proof:
    - test: "apps/cli/test/keys.test.ts > replaces the key everywhere, keeps it for its owner, and shows it to nobody else"
    - test: "packages/nodosum/test/gossip-keys.test.ts > are replaced under load: everybody confirms, nobody dies, nothing is lost"
    - test: "packages/nodosum/test/gossip-keys.test.ts > stops the next step while it is believed to be there, and gets all when it goes on"
    - test: "packages/nodosum/test/without-udp.test.ts > gets the present ones by its certificate over TCP, and joins"
- id: 4.3.1
  owed: "all traffic encrypted, gossip too"
  status: done
  where: packages/security/src/adapters/packet-seal.ts
  note: "Nodes have no unencrypted mode: all traffic uses TLS 1.3 or encrypted packets."
  proof:
    - test: "chaos/test/captured-traffic.test.ts > a record of all traffic of a cluster under load has no payload, no name and no key"
    - test: "chaos/test/captured-traffic.test.ts > such a record has what is sent without encryption"
    - test: "packages/security/test/adapters/packet-seal.test.ts > is encrypted under another key for each boot, so equal counters and content differ"
    - test: "packages/transport-h2/test/driver/authentication.test.ts > is 1.3 with the protocol h2"
    - test: "packages/transport-h2/test/driver/authentication.test.ts > that speaks plain HTTP/1 is let go"
    - test: "packages/transport-quic/test/conformance.test.ts > a dialer without a certificate is refused"
- id: 4.3.2
  owed: "optional end-to-end payload encryption that relays cannot read"
  status: done
  where: packages/store/src/adapters/encrypted-store.ts
  note: "Relays forward TLS between both ends. What is stored on the way is encrypted with payloadKeys."
  proof:
    - test: "packages/store/test/encrypted-store.test.ts > leaves no word of a message on the disk, nor in a backup"
    - test: "packages/store/test/encrypted-store.test.ts > makes a message that was changed, or put in the place of another, a dead letter"
    - test: "packages/nodosum/test/encrypted-messages.test.ts > are handed over by a node that drains only to nodes that encrypt them too"
- id: 4.3.3
  owed: "secret providers: file, environment, exec, Vault; interface for KMS"
  status: done
  where: packages/nodosum/src/secrets/secret-sources.ts
  note: "The Vault tests use a mock of its documented API, not a real server. The interface for a KMS is payloadKeys."
  proof:
    - test: "packages/nodosum/test/secret-sources.test.ts > come from a file, a command, the environment and a function of the user"
    - test: "packages/nodosum/test/secret-sources.test.ts > that cannot be had stop the start, with the reason and without what a command wrote"
    - test: "packages/nodosum/test/secret-sources.test.ts > start a node with a token over HTTPS, in a namespace, and can be replaced"
    - test: "packages/nodosum/test/secret-sources.test.ts > are read with the service account of a pod, whose login is used until it is revoked"
    - test: "packages/nodosum/test/secret-sources.test.ts > keep their token alive, renewed when half of its time is over"
- id: 4.3.4
  owed: "no secret in plain text in logs, errors, dumps, config output"
  status: done
  where: packages/nodosum/src/shown-configuration.ts
  proof:
    - test: "packages/nodosum/test/admin.test.ts > shows no secret and no payload anywhere"
    - test: "packages/nodosum/test/secrets.test.ts > no secret and no payload is in logs at level debug, metrics, traces or health, whatever fails"
- id: 4.4.1
  owed: "rate limits per peer and application"
  status: done
  where: packages/messaging/src/driver/quotas.ts
  proof:
    - test: "packages/messaging/test/driver/quotas.test.ts > are refused with the time after which they may come again"
    - test: "packages/messaging/test/driver/quotas.test.ts > of one node are refused, and not those of another"
    - test: "packages/messaging/test/driver/quotas.test.ts > wait, in their order, and none is lost"
    - test: "packages/messaging/test/contract/load.test.ts > in the rates of its application"
- id: 4.4.2
  owed: "message size limit, checked before allocation, locally and remotely"
  status: done
  where: packages/streams/src/wire/frame-decoder.ts
  proof:
    - test: "packages/streams/test/wire/frames.test.ts > that are too long or too short are refused before their body has come"
    - test: "packages/nodosum/test/payloads.test.ts > with the highest limits"
    - test: "packages/nodosum/test/payloads.test.ts > when the receiver has a limit of %i bytes"
    - test: "packages/messaging/test/driver/sending.test.ts > when it is too large, or has no plain form"
    - test: "packages/messaging/test/adapters/hostile-payloads.test.ts > refuses too much of it, before it is encoded: %s"
    - test: "packages/messaging/test/adapters/hostile-payloads.test.ts > is refused for each limit, and taken at it"
    - test: "packages/messaging/test/adapters/hostile-payloads.test.ts > makes of any CBOR plain data within the limits, or a coded error"
- id: 4.4.3
  owed: "connection limits per source"
  status: done
  where: packages/transport/src/core/admission.ts
  proof:
    - test: "packages/transport/test/driver/pool-accepting.test.ts > takes a bounded number from one address"
    - test: "packages/transport/test/core/source-address.test.ts > is the /64 of an IPv6 address, however it is written"
    - test: "packages/transport-h2/test/driver/limits.test.ts > bound the connections of one source, and a closed one makes room"
    - test: "packages/transport-quic/test/driver/retry.test.ts > one who only asks leaves nothing behind and gets less than it sent"
- id: 4.4.4
  owed: "broadcast fan-out limited; replies to unverified addresses never larger than the request"
  status: done
  where: packages/transport-quic/src/driver/packet-router.ts
  proof:
    - test: "packages/transport-quic/test/driver/silent-port.test.ts > is silent to a real handshake without the seal"
    - test: "packages/transport-quic/test/driver/retry.test.ts > one who only asks leaves nothing behind and gets less than it sent"
    - test: "packages/transport-quic/test/driver/forgotten-connections.test.ts > is not spoken of to strangers, nor to members that have left"
    - test: "chaos/test/flood.test.ts > of each kind is answered by nobody, leaves nothing behind, and stops nobody"
    - test: "packages/messaging/test/driver/contexts.test.ts > to more nodes than it may go to is refused as a whole"
- id: 4.4.5
  owed: "misbehaving nodes are scored and banned for a time"
  status: done
  where: packages/nodosum/src/bans.ts
  proof:
    - test: "packages/nodosum/test/bans.test.ts > a member that breaks the protocol again and again is shut out, until somebody lets it in"
    - test: "packages/nodosum/test/bans.test.ts > a ban ends by itself"
    - test: "packages/nodosum/test/bans.test.ts > who floods a node with calls that it may not make is shut out, and not who makes a few"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
- id: 5.1.1
  owed: "benchmark: throughput with 2, 3, 10, 50 and 100 nodes"
  status: partial
  where: benchmarks/src/cluster.ts
  note: "Missing: results for 100 nodes. The case cluster-100 does not pass reliably on two cores."
  proof:
    - benchmark: cluster-2
    - benchmark: cluster-3
    - benchmark: cluster-10
    - benchmark: cluster-50
    - benchmark: cluster-100
- id: 5.1.2
  owed: "benchmark: latency at p50, p95 and p99"
  status: done
  where: benchmarks/src/run-work.ts
  proof:
    - benchmark: h2-latency
    - benchmark: quic-latency
- id: 5.1.3
  owed: "benchmark: time to connect N nodes"
  status: done
  where: benchmarks/src/cluster.ts
  proof:
    - benchmark: cluster-100
- id: 5.1.4
  owed: "benchmark: streams created a second"
  status: done
  where: benchmarks/src/transport-subjects.ts
  proof:
    - benchmark: transport-h2-streams
    - benchmark: transport-quic-streams
- id: 5.1.5
  owed: "benchmark: requests and responses"
  status: done
  where: benchmarks/src/run-work.ts
  proof:
    - benchmark: h2-request-64
    - benchmark: quic-request-64
    - benchmark: h2-contract-64
- id: 5.2.1
  owed: "p99 below 10 ms on one machine"
  status: partial
  where: benchmarks/src/goals.ts
  note: "Met for sequential requests, and over QUIC at half of the maximum rate. Not met over HTTP/2 at that rate. The figures are in benchmarks/README.md."
  proof:
    - benchmark: h2-latency
    - benchmark: quic-latency
- id: 5.2.2
  owed: "p99 below 100 ms between nodes"
  status: done
  where: benchmarks/src/goals.ts
  proof:
    - benchmark: h2-latency
    - benchmark: quic-latency
- id: 5.2.3
  owed: "more than 10,000 messages a second per node"
  status: done
  where: benchmarks/src/goals.ts
  proof:
    - benchmark: h2-oneway
    - benchmark: quic-oneway
- id: 5.2.4
  owed: "100 and more nodes without degradation"
  status: partial
  where: benchmarks/src/goals.ts
  note: "Not met with all nodes on two cores: throughput falls, and p99 rises to several hundred milliseconds. Not measured on more cores or machines."
  proof:
    - benchmark: cluster-100
- id: 5.2.5
  owed: "less than 1 GB for an idle node in a cluster of 100"
  status: done
  where: benchmarks/src/goals.ts
  proof:
    - benchmark: cluster-100
- id: 5.3.1
  owed: "no string building on the hot path"
  status: done
  where: benchmarks/src/heap-allocations.ts
  proof:
    - test: "benchmarks/test/heap-allocations.test.ts > are little more for a handler: no string, promise or closure"
    - test: "packages/transport-quic/test/driver/packet-router.test.ts > tells connections apart whose ids begin alike, also when one of them has gone"
- id: 5.3.2
  owed: "pooled buffers"
  status: done
  where: packages/streams/src/core/slab-pool.ts
  proof:
    - test: "packages/transport-quic/test/driver/packet-sender.test.ts > uses the buffers of packets again once the socket has sent them, and not before"
    - test: "packages/streams/test/core/send-stream.test.ts > uses its buffers again once they are acknowledged, and none that an older connection may still read"
- id: 5.3.3
  owed: "allocations per message measured and budgeted"
  status: done
  where: benchmarks/src/heap-allocations.ts
  proof:
    - test: "benchmarks/test/heap-allocations.test.ts > are no more through a session than framed by hand"
    - test: "benchmarks/test/heap-allocations.test.ts > are little more for a handler: no string, promise or closure"
- id: 5.3.4
  owed: "no copy between the application's bytes and the transport's buffer beyond one"
  status: partial
  where: packages/streams/src/core/send-stream.ts
  note: "A session copies a sent message once, into the buffer for the transport, and does not copy a received one that arrives whole. QUIC copies once more into its engine."
  proof:
    - test: "packages/streams/test/core/send-stream.test.ts > hands over the very bytes that its caller wrote"
- id: 5.3.5
  owed: "windows and packet sizes tuned, with the measurement"
  status: done
  where: benchmarks/src/sweep.ts
  proof:
    - doc: "packages/transport-quic/README.md"

# 6 Operations
- id: 6.1.1
  owed: "rolling deployment under load without loss"
  status: done
  where: chaos/src/delivery/upgrade.ts
  proof:
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
- id: 6.1.2
  owed: "blue/green: two clusters side by side, traffic switched by tag or cluster name"
  status: done
  where: docs/rollouts.md
  proof:
    - test: "docs/test/blue-green.test.ts > two clusters stand side by side, and users change from one to the other without a failure"
- id: 6.1.3
  owed: "canary: route a share of requests to nodes of a version"
  status: done
  where: docs/rollouts.md
  proof:
    - test: "docs/test/canary.test.ts > that does well stays, and gets its share"
- id: 6.1.4
  owed: "rollback procedure, tested"
  status: done
  where: docs/rollouts.md
  proof:
    - test: "docs/test/canary.test.ts > that fails is drained and replaced, and no customer notices"
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
- id: 6.1.5
  owed: "drain and restart without a failed request"
  status: done
  where: packages/nodosum/src/running-node.ts
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/rolling-restart.test.ts > fails no request after one retry, and the account balances"
    - test: "packages/nodosum/test/testing/test-cluster.test.ts > drains a node while the others go on"
- id: 6.2.1
  owed: "configuration validated at start, all errors at once, with the path and a suggestion"
  status: done
  where: packages/nodosum/src/node-schema.ts
  proof:
    - test: "packages/nodosum/test/create-node.test.ts > when options are wrong: all problems at once, with path and suggestion"
    - test: "packages/kernel/test/options/define-options.test.ts > says of every problem where it is, what is expected and what it got"
    - test: "packages/nodosum/test/environment.test.ts > that nobody knows are an error with a suggestion, all at once with what is wrong elsewhere"
    - test: "packages/nodosum/test/mistakes.test.ts > lists these mistakes"
- id: 6.2.2
  owed: "configuration has a version and a hash; drift between nodes is visible"
  status: done
  where: packages/nodosum/src/shared-configuration.ts
  proof:
    - test: "packages/nodosum/test/configuration.test.ts > is seen to differ, by hash and by version, and health stays as it is"
    - test: "packages/nodosum/test/configuration.test.ts > differs after a change at one node, and agrees when all have it"
- id: 6.2.3
  owed: "hot reload of the options that allow it; the answer names the others"
  status: done
  where: packages/nodosum/src/reconfigure.ts
  proof:
    - test: "packages/nodosum/test/reconfigure.test.ts > changes times of messaging for the next call"
    - test: "packages/nodosum/test/reconfigure.test.ts > takes other certificate files into use"
    - test: "packages/nodosum/test/reconfigure.test.ts > refuses what takes a restart, names it, and changes nothing"
- id: 6.2.4
  owed: "profiles and overlays per environment"
  status: done
  where: packages/nodosum/src/environment.ts
  note: "A base and its overlays are plain objects, as the README of nodosum shows. The library reads no configuration files."
  proof:
    - test: "packages/nodosum/test/profiles.test.ts > gives way to an option, and both to the environment"
    - test: "packages/nodosum/test/environment.test.ts > override options: two underscores go a level down, one stands before a capital"
- id: 6.2.5
  owed: "configuration reference and JSON Schema generated from the schema"
  status: done
  where: tools/check/src/reference.ts
  proof:
    - doc: "docs/options.md"
    - doc: "docs/options.schema.json"
- id: 6.3.1
  owed: "store backup and restore, online"
  status: done
  where: packages/store/src/adapters/sqlite-store.ts
  proof:
    - test: "packages/store/test/sqlite-store.test.ts > is backed up while it works, and the copy opens with all that was there"
    - test: "apps/cli/test/dead-letters.test.ts > copies all messages of a running node into a file that another one can open"
- id: 6.3.2
  owed: "disaster recovery: rebuild a cluster from nothing, tested"
  status: done
  where: docs/recovery.md
  proof:
    - test: "docs/test/recovery.test.ts > a cluster that has lost everything delivers what its backup has"
- id: 6.3.3
  owed: "retention options for dead letters, audit and logs"
  status: done
  where: packages/messaging/src/driver/dead-letter-retention.ts
  note: "Dead letters and the audit log have options for their time and number. Log lines go to the logger of the user, who keeps them."
  proof:
    - test: "packages/security/test/adapters/audit-log.test.ts > deletes the oldest files, and says in the chain which lines are gone"
    - test: "packages/messaging/test/driver/dead-letters.test.ts > are deleted when they are too old or too many, and the log says so"
- id: 6.4.1
  owed: "capacity calculator with constants from measurements"
  status: done
  where: apps/cli/src/capacity/capacity.ts
  proof:
    - test: "apps/cli/test/capacity.test.ts > says what each process needs, why, and what limits first"
    - test: "apps/cli/test/capacity.test.ts > have a measurement for every constant"
    - test: "benchmarks/test/capacity.test.ts > a cluster of ten processes needs what nodosum capacity calculates"
- id: 6.4.2
  owed: "scaling guide"
  status: done
  where: docs/capacity.md
  proof:
    - doc: "docs/capacity.md"
- id: 6.4.3
  owed: "quotas per application"
  status: done
  where: packages/messaging/src/driver/application-policy.ts
  proof:
    - test: "packages/messaging/test/driver/quotas.test.ts > are counted in bytes, too"
    - test: "packages/messaging/test/driver/quotas.test.ts > are refused while as many of their node run as may, and taken when one ends"
    - test: "packages/messaging/test/driver/quotas.test.ts > share the rate of all their lanes"
- id: 6.4.4
  owed: "sizing tables"
  status: done
  where: docs/capacity.md
  proof:
    - doc: "docs/capacity.md"
    - test: "benchmarks/test/capacity.test.ts > a cluster of ten processes needs what nodosum capacity calculates"
- id: 6.5.1
  owed: "a runbook for each alert and incident, with exact commands"
  status: done
  where: docs/runbooks
  proof:
    - test: "tools/check/test/rules/files-and-pages.test.ts > finds an alert without a runbook"
    - test: "docs/test/runbooks.test.ts > no runbook is left out"
- id: 6.5.2
  owed: "runbooks for recovery"
  status: done
  where: docs/recovery.md
  proof:
    - doc: "docs/recovery.md"
    - test: "docs/test/recovery.test.ts > a cluster that has lost everything delivers what its backup has"
- id: 6.5.3
  owed: "runbooks for debugging"
  status: done
  where: docs/troubleshooting.md
  proof:
    - test: "docs/test/runbooks.test.ts > nobody knows what is going on"
- id: 6.5.4
  owed: "escalation; chaos tests run the commands of all runbooks"
  status: done
  where: docs/test/runbooks.test.ts
  note: "The commands of each runbook run while its fault is injected, except those of NodosumConnectionChurn."
  proof:
    - test: "docs/test/runbooks.test.ts > handlers do not answer"
    - test: "docs/test/runbooks.test.ts > a process is killed, with messages that it had not confirmed"
    - test: "docs/test/runbooks.test.ts > no runbook is left out"

# 7 Testing
- id: 7.1.1
  owed: "coverage over 80 % on critical paths, enforced"
  status: done
  where: vitest.config.ts
  proof:
    - check: "tests, with coverage"
    - doc: "vitest.config.ts"
- id: 7.1.2
  owed: "tests of the connection lifecycle"
  status: partial
  where: packages/transport/src/conformance
  note: "Covers connections, streams and messages over QUIC and in simulation, and whole nodes in simulation. The transports themselves are not simulated."
  proof:
    - test: "packages/nodosum/test/broken-connections.test.ts > each end once, and the books balance, whatever the order of events"
    - test: "packages/nodosum/test/reload-at-once.test.ts > lose nothing and have moved soon, over %s path"
    - test: "packages/transport/test/conformance/simulated-transport.test.ts > was unkind indeed"
    - test: "packages/transport/test/conformance/planted-faults.test.ts > breaks any promise: each clause has a fault of its own"
    - test: "packages/transport-quic/test/conformance.test.ts > streams die with their connection and its code"
- id: 7.1.3
  owed: "tests of the stream lifecycle"
  status: done
  where: chaos/src/simulate/sessions
  proof:
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
    - test: "chaos/test/simulate/sessions.test.ts > are all noticed, and the same runs hold without them"
    - test: "packages/nodosum/test/broken-connections.test.ts > each end once, and the books balance, whatever the order of events"
    - test: "packages/nodosum/test/broken-connections.test.ts > end just so while their lanes close when idle and open again"
    - test: "packages/streams/test/core/stream-state.test.ts > goes from opening to active, idle, active again, closing and closed, each with its time"
- id: 7.1.4
  owed: "tests of the message lifecycle"
  status: done
  where: packages/messaging/test/driver
  proof:
    - test: "packages/messaging/test/driver/outcomes.test.ts > holds at every step of a run with cuts, refusals and failures"
    - test: "packages/messaging/test/driver/outcomes.test.ts > because the receiver was cut off is unknown, never delivered"
    - test: "packages/messaging/test/driver/outcomes.test.ts > because the receiver dies while its handlers run counts as its callers are told"
    - test: "packages/messaging/test/driver/outcomes.test.ts > waits until what was accepted has started, for so long"
- id: 7.1.5
  owed: "tests of errors"
  status: done
  where: packages/messaging/test/driver
  proof:
    - test: "packages/messaging/test/driver/retry-policy.test.ts > and refused in the end is not called refused: an earlier attempt may have been handled"
    - test: "packages/messaging/test/driver/isolation.test.ts > fails its own message and nothing else"
    - test: "packages/messaging/test/driver/outcomes.test.ts > tells refused, rejected, unknown and handled with an error apart"
    - test: "packages/nodosum/test/mistakes.test.ts > lists these mistakes"
- id: 7.1.6
  owed: "interleavings explored by simulation with random schedules, Node's form of a race detector"
  status: done
  where: chaos/src/simulate
  proof:
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
    - test: "chaos/test/simulate/stack.test.ts > runs in the same way with the same seed, and as told with another number of nodes"
    - test: "chaos/test/simulate/stack.test.ts > are all noticed, and the same runs hold without them"
    - test: "chaos/test/simulate/run-scenario.test.ts > kill nobody who is healthy, and end in one view, for thirty seeds"
    - test: "chaos/test/simulate/run-scenario.test.ts > is the same a hundred times for one seed, and another for another"
    - test: "chaos/test/simulate/run-scenario.test.ts > is narrowed down to what it needs, with the command that runs it again"
    - test: "chaos/test/simulate/planted-bugs.test.ts > are all noticed, and the same runs hold without them"
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
    - test: "chaos/test/simulate/sessions.test.ts > run in the same way with the same seed"
    - test: "chaos/test/simulate/sessions.test.ts > are all noticed, and the same runs hold without them"
    - test: "packages/testkit/test/simulation.test.ts > comes down to the one fault that a planted bug needs"
- id: 7.2.1
  owed: "clusters of 3, 5 and 10 real processes"
  status: done
  where: chaos/src/cluster
  proof:
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "chaos/test/delivery/real-faults.test.ts > %i of them find each other and send in every way, and every copy has its outcome"
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
- id: 7.2.2
  owed: "delivery between real processes"
  status: done
  where: chaos/src/delivery
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/real-faults.test.ts > %i of them find each other and send in every way, and every copy has its outcome"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
- id: 7.2.3
  owed: "requests between real processes"
  status: done
  where: chaos/src/delivery
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/real-faults.test.ts > %i of them find each other and send in every way, and every copy has its outcome"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
- id: 7.2.4
  owed: "broadcasts between real processes"
  status: done
  where: chaos/src/delivery
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/real-faults.test.ts > %i of them find each other and send in every way, and every copy has its outcome"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
- id: 7.2.5
  owed: "registration of applications between real processes"
  status: done
  where: chaos/src/delivery
  proof:
    - test: "chaos/test/delivery/real-faults.test.ts > %i of them find each other and send in every way, and every copy has its outcome"
- id: 7.3.1
  owed: "chaos: partition"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > that is split is one again after it has healed, also when discovery finds nobody"
    - test: "chaos/test/simulate/run-scenario.test.ts > finds itself again by what its nodes kept, but for those who had left"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
- id: 7.3.2
  owed: "chaos: slow node"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > is not hurt by slow nodes"
    - test: "chaos/test/simulate/run-scenario.test.ts > declares no healthy node dead where one of eight hardly gets the processor"
    - test: "chaos/test/standstill.test.ts > loses no message, and so do those that talk to it"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "packages/nodosum/test/stalls.test.ts > for 3 s, blocked or stopped, is not declared dead, accuses nobody, and doubts itself"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
- id: 7.3.3
  owed: "chaos: crash"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > notices crashes, and takes back in who returns"
    - test: "chaos/test/simulate/run-scenario.test.ts > finds itself again by what its nodes kept, but for those who had left"
    - test: "chaos/test/simulate/sessions.test.ts > keep their promises: %s"
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
- id: 7.3.4
  owed: "chaos: packet loss"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > loses nobody to the loss of packets"
    - test: "chaos/test/simulate/run-scenario.test.ts > notices crashes where every link loses half of its packets, with no false death"
    - test: "chaos/test/transports-over-faulty-links.test.ts > and every fault of the link has fired"
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
- id: 7.3.5
  owed: "chaos: latency"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > loses nobody to latency"
    - test: "chaos/test/transports-over-faulty-links.test.ts > and every fault of the link has fired"
    - test: "chaos/test/delivery/real-faults.test.ts > lose nothing, double nothing and leave nothing untold: %s"
    - test: "chaos/test/delivery/delivery-audit.test.ts > sees that %s"
- id: 7.3.6
  owed: "chaos: churn"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/simulate/run-scenario.test.ts > keeps up with members that come and go"
    - test: "chaos/test/simulate/run-scenario.test.ts > becomes one of groups that formed apart, and takes in who joins while others die"
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
    - test: "chaos/test/rolling-restart.test.ts > fails no request after one retry, and the account balances"
- id: 7.3.7
  owed: "chaos: resource exhaustion"
  status: done
  where: chaos/src/exhaustion
  proof:
    - test: "chaos/test/exhaustion.test.ts > a process that can open no more files refuses with a code what needs one, goes on with the rest, and recovers"
    - test: "chaos/test/exhaustion.test.ts > a process with 256 MiB refuses with a code what it has no room for, stays within that, and then works as before"
- id: 7.3.8
  owed: "chaos: storms"
  status: done
  where: chaos
  proof:
    - test: "chaos/test/cluster/real-clusters.test.ts > through %s, with %i nodes"
    - test: "chaos/test/simulate/run-scenario.test.ts > %s holds with twelve nodes"
    - test: "chaos/test/simulate/stack.test.ts > keeps its promises: %s"
- id: 7.4.1
  owed: "load: soak at 70 %, with the slope of memory"
  status: done
  note: "Verified for one hour, which detects leaks of 15 MiB an hour. Slower leaks need the 24-hour run, which is not verified."
  where: chaos/src/soak
  proof:
    - test: "chaos/test/load/real-load.test.ts > %s"
    - test: "chaos/test/soak/real-soak.test.ts > a soak finds a process that leaks, and ends as soon as that is sure"
    - test: "chaos/test/soak/judge-soak.test.ts > of %d hours passes when it is healthy, and fails with %d MiB an hour"
    - test: "chaos/test/soak/judge-soak.test.ts > shows that %s"
- id: 7.4.2
  owed: "load: twice the peak"
  status: done
  where: chaos/src/load
  proof:
    - test: "chaos/test/load/real-load.test.ts > %s"
    - test: "chaos/test/load/judgement.test.ts > finds, also in its brief form: %s"
    - test: "chaos/test/load/judgement.test.ts > finds: %s"
- id: 7.4.3
  owed: "load: growth from 0 to 100 nodes"
  status: done
  where: chaos/src/load
  proof:
    - test: "chaos/test/load/real-load.test.ts > %s"
    - test: "chaos/test/load/judgement.test.ts > finds, also in its brief form: %s"
    - test: "chaos/test/load/judgement.test.ts > finds: %s"
- id: 7.4.4
  owed: "load: largest messages"
  status: done
  where: chaos/src/load
  proof:
    - test: "chaos/test/load/real-load.test.ts > %s"
    - test: "chaos/test/load/judgement.test.ts > finds, also in its brief form: %s"
    - test: "chaos/test/load/judgement.test.ts > finds: %s"
    - test: "chaos/test/load/measuring.test.ts > is one that nobody has sent when a single bit has changed"
- id: 7.4.5
  owed: "load: broadcast storm"
  status: done
  where: chaos/src/load
  proof:
    - test: "chaos/test/load/real-load.test.ts > %s"
    - test: "chaos/test/load/judgement.test.ts > finds, also in its brief form: %s"
    - test: "chaos/test/load/judgement.test.ts > finds: %s"
    - test: "chaos/test/load/chapters.test.ts > tell that %s"
- id: 7.5.1
  owed: "failure injection: expired certificate"
  status: done
  where: packages/nodosum/test/expired-certificate.test.ts
  proof:
    - test: "packages/nodosum/test/expired-certificate.test.ts > a certificate that is renewed in time ends without a lost message"
    - test: "packages/nodosum/test/expired-certificate.test.ts > an expired certificate is reported and refused with a code until it is renewed, and the others lose nothing"
- id: 7.5.2
  owed: "failure injection: gossip fails"
  status: done
  where: packages/membership/src/driver
  proof:
    - test: "packages/nodosum/test/refused-packets.test.ts > cut to any length"
    - test: "packages/nodosum/test/without-udp.test.ts > any more, connections over QUIC give way to TCP, and whoever was lost comes back"
    - test: "packages/nodosum/test/without-udp.test.ts > who talks is not accused; who falls silent is"
    - test: "packages/nodosum/test/data-directory.test.ts > is missed by nobody when the disk is full or read-only: health and log say so with a code"
    - test: "chaos/test/lost-gossip.test.ts > two of five processes whose gossip is lost or refused stay members, and no message is lost"
- id: 7.5.3
  owed: "failure injection: transport fails"
  status: done
  where: chaos/src/flood/run-flood.ts
  proof:
    - test: "chaos/test/flood.test.ts > of each kind is answered by nobody, leaves nothing behind, and stops nobody"
    - test: "packages/transport-quic/test/driver/forgotten-connections.test.ts > ends at once, as the process that has come in its place says so"
    - test: "packages/transport-quic/test/driver/forged-packets.test.ts > do not keep silence from being noticed: the connection is kept alive all the same"
    - test: "chaos/test/narrow-path.test.ts > that drops fragments carries a connection, with packetBytes %s"
    - test: "packages/nodosum/test/without-udp.test.ts > any more, connections over QUIC give way to TCP, and whoever was lost comes back"
    - test: "packages/nodosum/test/forgotten-connection.test.ts > says that it knows nothing of its connections, and their sessions end at once"
- id: 7.5.4
  owed: "failure injection: full disk"
  status: done
  where: packages/store/test/full-disk.ts
  proof:
    - test: "packages/store/test/sqlite-store.test.ts > says when the disk is full, loses nothing, and goes on when there is room"
    - test: "packages/nodosum/test/data-directory.test.ts > is missed by nobody when the disk is full or read-only: health and log say so with a code"
    - test: "chaos/test/simulate/stored.test.ts > keep their promises: %s"
- id: 7.5.5
  owed: "failure injection: out of memory"
  status: done
  where: chaos/src/exhaustion
  proof:
    - test: "chaos/test/exhaustion.test.ts > a process with 256 MiB refuses with a code what it has no room for, stays within that, and then works as before"
- id: 7.6.1
  owed: "upgrade from version N to N+1"
  status: done
  where: chaos/src/delivery/upgrade.ts
  proof:
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
    - test: "chaos/test/delivery/upgrade.test.ts > when it speaks another version of the protocol"
- id: 7.6.2
  owed: "mixed versions in one cluster"
  status: done
  where: chaos/src/delivery/upgrade.ts
  proof:
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
    - test: "chaos/test/delivery/upgrade.test.ts > when it speaks another version of the protocol"
- id: 7.6.3
  owed: "upgrade without loss"
  status: done
  where: chaos/src/delivery/upgrade.ts
  proof:
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
    - test: "chaos/test/delivery/upgrade.test.ts > when it speaks another version of the protocol"
- id: 7.6.4
  owed: "automatic rollback"
  status: done
  where: docs/deploy/canary.mjs
  proof:
    - test: "docs/test/canary.test.ts > that fails is drained and replaced, and no customer notices"
    - test: "docs/test/canary.test.ts > that is killed is replaced as well"

# 8 Documentation
- id: 8.1.1
  owed: "architecture: overview"
  status: done
  where: ARCHITECTURE.md
  proof:
    - doc: "ARCHITECTURE.md"
    - doc: "README.md"
    - check: "links between pages"
- id: 8.1.2
  owed: "architecture: component diagram"
  status: done
  where: ARCHITECTURE.md
  proof:
    - doc: "ARCHITECTURE.md"
- id: 8.1.3
  owed: "architecture: sequence diagrams"
  status: done
  where: ARCHITECTURE.md
  proof:
    - test: "docs/test/diagrams.test.ts > every diagram in a page can be drawn"
    - doc: "docs/concepts.md"
- id: 8.1.4
  owed: "architecture: failure mode analysis"
  status: done
  where: docs/failure-modes.md
  proof:
    - doc: "docs/failure-modes.md"
- id: 8.1.5
  owed: "architecture: formulas for scaling"
  status: done
  where: docs/capacity.md
  proof:
    - doc: "docs/capacity.md"
    - test: "benchmarks/test/capacity.test.ts > a cluster of ten processes needs what nodosum capacity calculates"
- id: 8.2.1
  owed: "API guide"
  status: done
  where: docs/api/nodosum.md
  note: "The README of each package is its guide. The reference is generated from the types and their comments."
  proof:
    - doc: "packages/nodosum/README.md"
    - doc: "docs/api/nodosum.md"
    - check: "tools/check/src/reference.ts"
    - test: "tools/check/test/api-pages.test.ts > says which export has no comment"
- id: 8.2.2
  owed: "configuration reference, generated"
  status: done
  where: docs/options.md
  proof:
    - doc: "docs/options.md"
    - check: "tools/check/src/reference.ts"
- id: 8.2.3
  owed: "error reference, generated"
  status: done
  where: docs/errors.md
  proof:
    - doc: "docs/errors.md"
    - check: "tools/check/src/reference.ts"
    - check: "error codes, both ways"
- id: 8.2.4
  owed: "metric reference, generated"
  status: done
  where: docs/metrics.md
  proof:
    - doc: "docs/metrics.md"
    - check: "tools/check/src/reference.ts"
- id: 8.2.5
  owed: "examples that run in CI"
  status: done
  where: packages
  note: "`npm test` runs every program that a README or a page shows, from published packages. The guides in docs/guides are there to start from; Bazaar is a larger example."
  proof:
    - check: "snippets in pages"
    - test: "tools/release/test/pages.test.ts > are those that are whole, each with how it runs"
    - test: "docs/test/guides.test.ts > %s answers probes and orders, says what went wrong, and ends in order"
- id: 8.3.1
  owed: "installation guide"
  status: done
  where: docs/installation.md
  note: "Measured on Linux x64; other platforms as the packages of the native binding say."
  proof:
    - doc: "docs/installation.md"
    - test: "packages/nodosum/test/connections.test.ts > runs a node over HTTP/2, which says so, and so does who wanted QUIC"
- id: 8.3.2
  owed: "upgrade guide"
  status: done
  where: docs/upgrading.md
  proof:
    - doc: "docs/upgrading.md"
    - test: "chaos/test/delivery/upgrade.test.ts > is upgraded under load over %s, rolled back in part and upgraded again, without a loss"
- id: 8.3.3
  owed: "troubleshooting guide"
  status: done
  where: packages/nodosum/src/diagnosis/diagnose.ts
  proof:
    - doc: "docs/troubleshooting.md"
    - test: "packages/nodosum/test/diagnosis/ten-mistakes.test.ts > a wrong gossip key"
    - test: "packages/nodosum/test/diagnosis/ten-mistakes.test.ts > a founder that has not started"
    - test: "apps/cli/test/doctor.test.ts > asks a running node to look from its side"
- id: 8.3.4
  owed: "tuning guide"
  status: done
  where: docs/tuning.md
  proof:
    - doc: "docs/tuning.md"
- id: 8.3.5
  owed: "hardening guide"
  status: done
  where: docs/hardening.md
  proof:
    - doc: "docs/hardening.md"
- id: 8.4.1
  owed: "how to contribute"
  status: done
  where: CONTRIBUTING.md
  proof:
    - doc: "CONTRIBUTING.md"
- id: 8.4.2
  owed: "how to set up"
  status: done
  where: CONTRIBUTING.md
  proof:
    - doc: "CONTRIBUTING.md"
    - test: "tools/check/test/bootstrap.test.ts > installs with the pinned pnpm and a frozen lockfile, then runs the command"
- id: 8.4.3
  owed: "style"
  status: done
  where: CONTRIBUTING.md
  proof:
    - doc: "CONTRIBUTING.md"
    - check: "package boundaries"
    - check: "shape of files"
- id: 8.4.4
  owed: "how to test"
  status: done
  where: CONTRIBUTING.md
  proof:
    - doc: "CONTRIBUTING.md"
    - check: "no skipped tests"
- id: 8.4.5
  owed: "how to release"
  status: done
  where: CONTRIBUTING.md
  proof:
    - doc: "CONTRIBUTING.md"
    - check: "changesets"
    - test: "tools/release/test/packages.test.ts > is for nobody else when it is a patch"

# 9 Governance
- id: 9.1.1
  owed: "Apache-2.0 licence"
  status: done
  where: LICENSE
  proof:
    - doc: "LICENSE"
    - check: "licences of dependencies"
- id: 9.1.2
  owed: "audit of the licences of dependencies"
  status: done
  where: tools/check/src/rules/licences.ts
  proof:
    - check: "licences of dependencies"
    - test: "tools/check/test/rules/files-and-pages.test.ts > finds another one, also two steps away"
    - test: "tools/check/test/package-contents.test.ts > comes with the text of its licence"
- id: 9.1.3
  owed: "licences checked in CI"
  status: done
  where: tools/check/src/check.ts
  proof:
    - check: "licences of dependencies"
- id: 9.2.1
  owed: "security policy"
  status: done
  where: SECURITY.md
  proof:
    - doc: "SECURITY.md"
- id: 9.2.2
  owed: "dependency scanning and SBOM"
  status: partial
  where: .github/workflows/security.yml
  note: "Each release gets SBOMs. A workflow and Dependabot are configured to scan dependencies; neither is verified on GitHub."
  proof:
    - test: "tools/check/test/make-sboms.test.ts > is valid CycloneDX"
    - test: "tools/check/test/make-sboms.test.ts > lists what users install, and no tools of developers"
    - doc: ".github/dependabot.yml"
- id: 9.2.3
  owed: "static analysis"
  status: partial
  where: .github/workflows/security.yml
  note: "Linters and rules of the project run with each check. CodeQL is configured but not verified on GitHub."
  proof:
    - check: "oxlint"
    - check: "purity of core/ and wire/"
- id: 9.2.4
  owed: "a penetration test plan, with the attack suite that runs it"
  status: done
  where: docs/threats.yaml
  proof:
    - test: "chaos/test/strangers.test.ts > %s stop no member, and are let go"
    - check: "tests of threats"
    - doc: "docs/threats.md"
- id: 9.3.1
  owed: "semantic versioning"
  status: done
  where: docs/policies.md
  proof:
    - doc: "docs/policies.md"
    - check: "changesets"
    - test: "tools/check/test/released-api.test.ts > the API check compares the working tree with a commit, and rejects unused exceptions"
- id: 9.3.2
  owed: "changelog"
  status: done
  where: .changeset
  proof:
    - test: "tools/check/test/changelog.test.ts > a release writes the words of its changesets into the CHANGELOG of each package"
- id: 9.3.3
  owed: "policy for breaking changes"
  status: done
  where: docs/policies.md
  proof:
    - doc: "docs/policies.md"
- id: 9.3.4
  owed: "policy for deprecations"
  status: done
  where: docs/policies.md
  proof:
    - doc: "docs/policies.md"
