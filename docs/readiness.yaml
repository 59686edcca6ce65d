# Production requirements and their status. `npm run readiness` checks this file and writes docs/readiness.md.
# status: done (the evidence fails without the feature), partial (`note` says what is missing) or open.
# Evidence: `tests` (test files), `checks` (names in tools/check/src), `benchmarks` (case names), `docs` (pages).

# The checklist's items by rank. An item is complete when all its rows are done; "5.1" stands for a whole section.
# An item that asks less than its nearest row cites the `tests` that show it instead.
priorities:
  - { rank: P0, item: no silent drops, rows: [2.1.1] }
  - { rank: P0, item: a listener that cannot start is an error, rows: [2.3.1] }
  - { rank: P0, item: connection limits, rows: [1.1.1] }
  - rank: P0
    item: messages sent, received and dropped are counted
    tests: [tests/monitoring/metrics-text.test.ts, tests/monitoring/topic-monitoring.test.ts]
  - { rank: P0, item: a health endpoint, rows: [2.4.1] }
  - rank: P0
    item: bounded tables of streams and pending requests
    tests:
      - packages/streams/test/driver/lane-limits.test.ts
      - packages/messaging/test/request/requests.test.ts
  - { rank: P1, item: circuit breakers for failing nodes, rows: [2.2.3] }
  - { rank: P1, item: graceful shutdown that drains connections, rows: [6.1.5] }
  - { rank: P1, item: the lifecycle and cleanup of streams, rows: [1.2.1, 1.2.2, 1.2.4] }
  - { rank: P1, item: distributed tracing, rows: [3.2.1, 3.2.2] }
  - { rank: P1, item: comprehensive error handling and classes, rows: ["2.3"] }
  - { rank: P1, item: tests of partitions and crashes, rows: [7.3.1, 7.3.3] }
  - { rank: P2, item: hierarchical topology above 50 nodes, rows: [1.1.3] }
  - { rank: P2, item: load tests at the target size, rows: [5.1.1, 7.4.3] }
  - { rank: P2, item: optimisation and benchmarks, rows: ["5.1", "5.3"] }
  - { rank: P2, item: an admin API, rows: [3.4.1] }
  - { rank: P2, item: at-least-once delivery, rows: [2.1.2] }
  - { rank: P2, item: certificate rotation, rows: [4.1.2] }
  - { rank: P3, item: advanced metrics and alerts, rows: ["3.1", "3.5"] }
  - { rank: P3, item: comprehensive runbooks, rows: ["6.5"] }
  - { rank: P3, item: deployment automation, rows: ["6.1", 7.6.4] }
  - { rank: P3, item: tools for capacity planning, rows: [6.4.1] }

# The conditions for calling Nodosum production ready. One is met if its `share` of the items of a `rank` is complete,
# or if all its `rows` are done and it `needs` nothing from outside the project.
signOff:
  - condition: Every blocker (P0) is complete.
    rank: P0
  - condition: Every critical item (P1) is complete.
    rank: P1
  - condition: At least three quarters of the items for scale (P2) are complete.
    rank: P2
    share: 0.75
    note: The load tests ran on one machine.
  - condition: A load test has run at twice the expected production load.
    note: Two or three servers get up to five times their measured capacity. A whole app on 50 processes has run for 10 s at 20 orders a second, twice the load of its benchmark, on one machine. Run [the load test](production/load-test.md) at your own rate and cluster size.
    needs: a cluster of production size
    rows: [7.4.2]
  - condition: The chaos tests pass for all common failures.
    note: They run in the simulator, and with real processes on one machine.
    rows: [7.3.1, 7.3.2, 7.3.3, 7.3.4, 7.3.5, 7.3.6, 7.3.7, 7.3.8]
  - condition: A security audit is complete.
    note: None has taken place.
    rows: [9.2.4]
  - condition: The documentation of the architecture, API and operations is complete.
    note: See ARCHITECTURE.md, the API reference, the production guides and the runbooks.
    rows: ["8.1", "8.2", "8.3"]
  - condition: A soak test under load has run for at least 24 hours.
    note: The longest real run took one hour. Run `npx nodosum load-test --seed 10.0.0.1 --machines 3 --duration 24h` [on your machines](production/load-test.md).
    rows: [7.4.1]
  - condition: An on-call team has validated the runbooks.
    note: Tests run their commands (`npm test -- docs/test/runbooks`), but no team has used them.
    needs: an on-call team
    rows: [6.5.4]
  - condition: Monitoring and alerts have been verified in staging.
    note: Tests check the alert rules with promtool and in a real Prometheus (`npm test -- prometheus`). [Load them](production/monitoring.md#prometheus-grafana-and-alerts) in your own staging environment.
    needs: a staging environment
    rows: [3.5.1, 3.5.2]
  - condition: The rollback procedure has been tested.
    note: Tests roll real processes back under load, on one machine.
    rows: [6.1.4, 7.6.4]

requirements:
  # 1 Scalability and resources
  - id: 1.1.1
    requirement: connections per node are limited, so that they cannot grow as O(N²); at the limit an idle one is evicted, or the new one is rejected with an error code
    status: done
    note: The default limit is 1,024. Below it, only hubs and cohorts prevent a full mesh (1.1.3).
    where: packages/transport/src/driver/pool.ts
    tests:
      - tests/network/connections.test.ts
      - packages/transport/test/driver/pool-accepting.test.ts
      - packages/transport/test/driver/pool-random.test.ts
  - id: 1.1.2
    requirement: one pooled connection per peer, reused by every application; concurrent dials share one attempt
    status: done
    where: packages/transport/src/driver/shared-dials.ts
    tests:
      - packages/transport/test/driver/pool-dialing.test.ts
      - tests/network/connections.test.ts
      - packages/transport/test/driver/pool-random.test.ts
  - id: 1.1.3
    requirement: "cohort topology: connections grow as O(N log N) or better; counts for 100, 1,000 and 10,000 nodes"
    status: done
    note: It holds for the connections to neighbours and between cohorts, and with hubs for quiet pairs. Busy pairs connect directly, and sessions remain O(N²). Measured with 100 real processes and 300 simulated nodes; the larger counts are computed.
    where: packages/topology/src/hubs/hubs.ts
    tests:
      - tests/hubs/routing.test.ts
      - tests/hubs/faults.test.ts
      - chaos/test/simulate/hubs.test.ts
      - packages/topology/test/core/overlay.test.ts
      - packages/topology/test/topology.test.ts
      - chaos/test/cohorts.test.ts
      - tests/hubs/behind-firewalls.test.ts
    docs: [docs/production/topology.md, docs/contributing/network.md]
  - id: 1.1.4
    requirement: idle connections close after a timeout and reopen on demand without losing a message
    status: done
    where: packages/streams/src/driver/session.ts
    tests:
      - tests/network/connections.test.ts
      - packages/streams/test/driver/resuming.test.ts
      - packages/transport/test/driver/pool-lifetime.test.ts
      - packages/messaging/test/session/idle.test.ts
  - id: 1.1.5
    requirement: dials and accepts are rate limited, with a bounded queue; the excess is rejected with an error code
    status: done
    where: packages/transport/src/driver/accept-gate.ts
    tests:
      - packages/transport/test/driver/pool-accepting.test.ts
      - packages/transport/test/driver/pool-dialing.test.ts
  - id: 1.2.1
    requirement: "stream state tracked: opening, active, idle, closing, closed, with times and counters"
    status: done
    where: packages/streams/src/core/stream-state.ts
    tests:
      - packages/streams/test/core/stream-state.test.ts
      - packages/streams/test/driver/idle-lanes.test.ts
  - id: 1.2.2
    requirement: idle streams close after a timeout, and reopen transparently
    status: done
    where: packages/streams/src/core/lane-lifecycle.ts
    tests:
      - tests/network/idle-lanes.test.ts
      - tests/network/broken-connections.test.ts
      - packages/streams/test/driver/idle-lanes.test.ts
      - packages/messaging/test/session/closed-lanes.test.ts
      - chaos/test/simulate/sessions.test.ts
  - id: 1.2.3
    requirement: stream limits per connection and per application, with an error code at the limit
    status: done
    where: packages/streams/src/core/lane-lifecycle.ts
    tests:
      - packages/streams/test/driver/lane-limits.test.ts
      - packages/streams/test/driver/session.test.ts
      - packages/messaging/test/session/closed-lanes.test.ts
      - packages/transport-quic/test/conformance.test.ts
      - packages/transport-h2/test/conformance.test.ts
      - packages/messaging/test/streaming/streams.test.ts
  - id: 1.2.4
    requirement: a reaper finds leaked streams (no owner, no progress), closes them and counts them
    status: done
    where: packages/streams/src/driver/lane-reaper.ts
    tests: [packages/streams/test/driver/lane-reaper.test.ts]
  - id: 1.2.5
    requirement: stream keys are structured; names with any separator cannot collide (property test)
    status: done
    where: packages/streams/src/wire/open.ts
    tests: [packages/streams/test/core/lane-names.test.ts, packages/streams/test/wire/hello.test.ts]
  - id: 1.3.1
    requirement: every map, queue and table is bounded; docs/options.md lists each limit, its default and the behaviour at the limit
    status: done
    where: packages/messaging/src/options.ts
    tests:
      - packages/store/test/sqlite-store.test.ts
      - packages/messaging/test/send/sending.test.ts
      - packages/messaging/test/request/requests.test.ts
      - packages/messaging/test/receive/isolation.test.ts
      - packages/messaging/test/overload/overload.test.ts
      - packages/messaging/test/overload/handler-pacing.test.ts
      - tests/state/entries.test.ts
      - packages/adapters/test/rate-limit.test.ts
  - id: 1.3.2
    requirement: configurable memory budget per node; near it the node sheds bulk traffic first, rejects with MEMORY_PRESSURE, reports degraded, and recovers
    status: done
    where: packages/messaging/src/overload/memory-budget.ts
    note: "There are two budgets: one for in-flight work and one for connection buffers. The second signals BACKPRESSURE."
    tests:
      - packages/messaging/test/receive/isolation.test.ts
      - tests/calls/send-buffers.test.ts
  - id: 1.3.3
    requirement: frame and packet buffers come from pools
    status: done
    where: packages/streams/src/core/slab-pool.ts
    tests:
      - packages/transport-quic/test/driver/packet-sender.test.ts
      - packages/streams/test/core/send-stream.test.ts
  - id: 1.3.4
    requirement: options cap the bytes buffered per stream, connection and node, in both directions
    status: done
    where: packages/streams/src/core/byte-budget.ts
    tests:
      - packages/streams/test/driver/budgets.test.ts
      - packages/streams/test/core/byte-budget.test.ts
      - packages/streams/test/driver/resuming.test.ts
      - chaos/test/stopped-reader.test.ts
      - chaos/test/simulate/sessions.test.ts
  - id: 1.4.1
    requirement: every timeout can be configured
    status: partial
    where: packages/nodosum/src/config/node-schema.ts
    note: "The main timeouts of calls, connections, failure detection, queries and the job lease are options. Over 100 others are fixed; the options page gives their values and reasons under Fixed timeouts."
    tests:
      - packages/nodosum/test/layer-options.test.ts
      - packages/membership/test/event-gap.test.ts
      - packages/membership/test/driver/membership-service.test.ts
      - packages/topology/test/driver/silent-links.test.ts
      - packages/transport/test/driver/pool-moves.test.ts
      - packages/transport-quic/test/driver/retry.test.ts
    docs: [docs/options.md]
  - id: 1.4.2
    requirement: every buffer, queue and window size is a documented option
    status: partial
    note: "The sizes of channels and stream buffers are options. Many others are fixed: format limits, the safety bounds of internal queues and allocator block sizes. The options page has them under Fixed limits."
    where: packages/nodosum/src/config/node-schema.ts
    tests:
      - packages/nodosum/test/layer-options.test.ts
      - packages/transport-h2/test/driver/buffer-options.test.ts
      - packages/transport-quic/test/driver/fairness.test.ts
    docs: [docs/options.md]
  - id: 1.4.3
    requirement: profiles development, small, medium and large; the reference gives each value and its reason
    status: done
    where: packages/nodosum/src/config/profile-defaults.ts
    tests: [packages/nodosum/test/profiles.test.ts]
    docs: [docs/profiles.md]

  # 2 Reliability and fault tolerance
  - id: 2.1.1
    requirement: "no silent drops: bounded queues with backpressure to the sender; every message has exactly one counted outcome"
    status: done
    where: packages/messaging/src/links/outbound-messages.ts
    note: "Each drop is logged. A topic also reports lost messages to its subscribers as a gap."
    tests:
      - chaos/test/ordinary-day/virtual-day.test.ts
      - tests/deploys/senders.test.ts
      - packages/messaging/test/send/outcomes.test.ts
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/delivery/delivery-audit.test.ts
      - chaos/test/guarantees/setups.test.ts
      - packages/messaging/test/policy/quotas.test.ts
      - tests/calls/process-crashes.test.ts
      - tests/topics/failures.test.ts
      - tests/topics/backpressure.test.ts
      - packages/adapters/test/socket-io.test.ts
      - packages/adapters/test/socket-io-routing.test.ts
      - packages/adapters/test/graphql.test.ts
      - tests/combinations/combinations.test.ts
      - tests/combinations/table.test.ts
      - tests/state/cancellation.test.ts
      - packages/adapters/test/middleware.test.ts
  - id: 2.1.2
    requirement: "at-least-once: durable until handled, expired or dead-lettered, across crashes of either side"
    status: done
    where: packages/jobs/src/engine/outbox.ts
    tests:
      - chaos/test/ordinary-day/presets.test.ts
      - packages/messaging/test/guarantee/stored-messages.test.ts
      - packages/store/test/sqlite-store.test.ts
      - tests/jobs/synced-messages.test.ts
      - tests/jobs/full-store.test.ts
      - tests/jobs/every-store.test.ts
      - tests/jobs/simulated-faults.test.ts
      - chaos/test/stored/job-upgrade.test.ts
      - chaos/test/stored/job-feature-upgrade.test.ts
      - chaos/test/job-faults/events.test.ts
      - tests/jobs/results.test.ts
      - tests/jobs/awaited-children.test.ts
      - tests/jobs/kept-jobs.test.ts
      - tests/jobs/groups.test.ts
      - tests/jobs/events.test.ts
      - tests/jobs/added-subscribers.test.ts
      - tests/jobs/across-runs.test.ts
      - tests/jobs/schedule-runs.test.ts
      - tests/jobs/own-ids-and-steps.test.ts
      - tests/jobs/step-outcomes.test.ts
      - tests/jobs/step-branches.test.ts
      - tests/jobs/queue-control.test.ts
      - tests/jobs/job-client.test.ts
      - tests/jobs/schedules.test.ts
      - chaos/test/guarantees/schedules.test.ts
      - tests/state/jobs.test.ts
      - tests/postgres/no-peer-network.test.ts
      - docs/test/no-peer-network.test.ts
      - tests/jobs/own-store-restarts.test.ts
  - id: 2.1.3
    requirement: FIFO per (sender incarnation, stream, receiver incarnation), preserved across reconnects
    status: done
    where: packages/streams/src/core/session-core.ts
    tests:
      - packages/streams/test/driver/resuming.test.ts
      - chaos/test/replaced-connections.test.ts
      - chaos/test/simulate/sessions.test.ts
      - tests/network/broken-connections.test.ts
      - tests/topics/fast-paths.test.ts
  - id: 2.1.4
    requirement: "confirmations: accepted, received, handled"
    status: done
    where: packages/messaging/src/send/peer-lane.ts
    tests: [packages/messaging/test/send/sending.test.ts, tests/membership/cluster.test.ts]
  - id: 2.1.5
    requirement: idempotency keys and deduplication with a documented window
    status: done
    where: packages/messaging/src/idempotency/idempotent-calls.ts
    note: The owner of a key caches it for 10 minutes, and copies it to the next owner in a scale-up or drain. For requests the cache is in memory, so after a crash the next owner can run the handler again. With PostgreSQL, effects are deduplicated for 30 days.
    tests:
      - tests/calls/idempotency-keys.test.ts
      - tests/calls/repeats.test.ts
      - tests/jobs/repeats.test.ts
      - tests/calls/moving-keys.test.ts
      - packages/messaging/test/receive/idempotency-keys.test.ts
      - tests/jobs/shared-keys.test.ts
      - tests/jobs/transactional-messages.test.ts
      - tests/jobs/transactions.test.ts
      - packages/messaging/test/guarantee/stored-messages.test.ts
  - id: 2.1.6
    requirement: "dead-letter queue: durable; list, inspect, replay (dry run, rate limit), purge, export"
    status: done
    where: packages/jobs/src/node/dead-letters.ts
    note: Available in the API, and cluster-wide in the admin API, the dashboard and `nodosum dead-letters`.
    tests:
      - packages/messaging/test/guarantee/stored-messages.test.ts
      - packages/messaging/test/guarantee/dead-letters.test.ts
      - apps/cli/test/dead-letters.test.ts
      - apps/dashboard/test/page.test.ts
  - id: 2.2.1
    requirement: "atomic broadcast: all members of the frozen view or none; an in-doubt outcome is reported"
    status: done
    where: packages/quorum/src/atomic/atomic-coordinator.ts
    tests:
      - packages/quorum/test/atomic.test.ts
      - packages/quorum/test/decision-queue.test.ts
      - tests/locks/atomic-broadcasts.test.ts
      - tests/locks/atomic-postgres.test.ts
      - packages/quorum/test/decisions.test.ts
      - chaos/test/ordinary-day/presets.test.ts
  - id: 2.2.2
    requirement: "configurable retry policy: exponential backoff, full jitter, budget, per call or application"
    status: done
    where: packages/messaging/src/request/request-call.ts
    tests:
      - packages/messaging/test/send/retry-policy.test.ts
      - tests/calls/process-crashes.test.ts
      - packages/messaging/test/send/budgets.test.ts
      - tests/calls/hedging.test.ts
      - tests/calls/moving-on.test.ts
      - tests/calls/refused-input.test.ts
  - id: 2.2.3
    requirement: a circuit breaker stops calls to a peer that keeps failing; visible in metrics and admin
    status: done
    where: packages/kernel/src/adapters/circuit-breaker.ts
    tests:
      - packages/transport/test/driver/dial-breaker.test.ts
      - packages/transport/test/driver/pool-dialing.test.ts
      - packages/messaging/test/request/breakers.test.ts
      - tests/calls/targets.test.ts
  - id: 2.2.4
    requirement: backpressure reaches the sending application as a promise or an error code
    status: done
    where: packages/messaging/src/send/peer-lane.ts
    tests:
      - packages/messaging/test/send/sending.test.ts
      - tests/membership/cluster.test.ts
      - packages/messaging/test/session/closed-lanes.test.ts
  - id: 2.2.5
    requirement: "degraded modes: a node keeps running without a store, without admin or with part of the cluster unreachable, and reports it in its health"
    status: done
    where: packages/nodosum/src/api/health.ts
    note: Health reports unresponsive members, missing QUIC, a missing, full or failing store, low memory and exhausted error budgets. An admin port that is in use fails the start, like any other port.
    tests:
      - packages/store/test/damaged-files.test.ts
      - tests/calls/targets.test.ts
      - packages/nodosum/test/degraded.test.ts
      - tests/membership/data-directory.test.ts
      - chaos/test/relays.test.ts
      - packages/adapters/test/rate-limit.test.ts
      - tests/network/dial-out-only.test.ts
      - packages/discovery/test/outsiders.test.ts
      - packages/jobs/test/workers/worker-status.test.ts
      - apps/cli/test/outsiders.test.ts
  - id: 2.3.1
    requirement: createNode rejects when a listener, store or certificate fails, and leaves nothing half-started
    status: done
    where: packages/nodosum/src/start/create-node.ts
    tests:
      - packages/nodosum/test/create-node.test.ts
      - tests/jobs/stored-messages.test.ts
      - packages/nodosum/test/shutdown.test.ts
      - tests/postgres/busy-start.test.ts
      - packages/nodosum/test/reserved-ports.test.ts
  - id: 2.3.2
    requirement: "malformed input: after a bounded number of errors the stream closes with a code; no endless loop"
    status: done
    where: packages/messaging/src/receive/plain-delivery.ts
    tests:
      [packages/messaging/test/send/outcomes.test.ts, packages/streams/test/wire/frames.test.ts]
  - id: 2.3.3
    requirement: "every callback, timer and task is supervised: a throw is logged, counted, isolated; no unhandled rejection"
    status: done
    where: packages/kernel/src/core/supervisor.ts
    tests:
      - packages/kernel/test/core/supervisor.test.ts
      - packages/nodosum/test/supervised-scheduler.test.ts
      - packages/transport-quic/test/conformance.test.ts
      - packages/nodosum/test/shutdown.test.ts
      - tests/topics/calls.test.ts
      - tests/combinations/combinations.test.ts
  - id: 2.3.4
    requirement: errors carry stable code, class (temporary, permanent, overload, ambiguous, security), cause, and whether to retry
    status: done
    where: packages/kernel/src/core/error-catalog.ts
    tests:
      - packages/kernel/test/core/nodosum-error.test.ts
      - tests/membership/member-churn.test.ts
      - packages/nodosum/test/startup.test.ts
      - tests/calls/shared-errors.test.ts
      - tests/jobs/abort-reasons.test.ts
    checks: ["error codes, both ways"]
    docs: [docs/errors.md]
  - id: 2.3.5
    requirement: error budget per peer and application; the burn rate drives circuit breakers and alerts
    status: done
    where: packages/messaging/src/policy/budgets.ts
    note: "A breaker opens on the burn rate of the last ten seconds: breakerErrorShare is 50 times the default errorBudgetShare. It ignores the long window, because a node that serves most requests is better than none."
    tests:
      - packages/messaging/test/request/breakers.test.ts
      - tests/calls/targets.test.ts
      - packages/messaging/test/send/budgets.test.ts
      - packages/observability/test/prometheus/alerts.test.ts
  - id: 2.4.1
    requirement: health endpoint for load balancers
    status: done
    where: packages/admin/src/adapters/routes/health-routes.ts
    tests: [packages/admin/test/http-api.test.ts, tests/admin/admin.test.ts]
  - id: 2.4.2
    requirement: separate liveness and readiness; liveness never depends on peers
    status: done
    where: packages/observability/src/driver/probes.ts
    tests: [packages/nodosum/test/probes.test.ts]
  - id: 2.4.3
    requirement: "health lists each dependency: membership, transport, store, certificates, event loop"
    status: done
    where: packages/nodosum/src/api/health.ts
    tests:
      - tests/jobs/stored-messages.test.ts
      - tests/membership/cluster.test.ts
      - packages/nodosum/test/probes.test.ts
      - tests/locks/timed-out-holders.test.ts
  - id: 2.4.4
    requirement: "self-healing: rejoin, reconnect, replace stalled connections, restart failed workers, all counted"
    status: done
    where: packages/nodosum/src/wiring/wire-layers.ts
    note: Nodes rejoin, sessions reconnect, stalled connections are replaced unless their peer is only busy, the membership file is rewritten, and the store's writer thread is restarted.
    tests:
      - packages/nodosum/test/shutdown.test.ts
      - packages/nodosum/test/startup.test.ts
      - tests/membership/member-churn.test.ts
      - tests/network/broken-connections.test.ts
      - packages/streams/test/driver/resuming.test.ts
      - tests/membership/stalls.test.ts
      - packages/transport/test/driver/pool-busy-peers.test.ts
      - packages/membership/test/driver/snapshot-writer.test.ts
      - tests/jobs/stored-messages.test.ts
  - id: 2.5.1
    requirement: the cluster survives partitions and heals; the views of both sides converge
    status: done
    where: packages/membership
    tests:
      - chaos/test/guarantees/disposable.test.ts
      - tests/disposable/departures.test.ts
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/simulate/stack.test.ts
      - packages/membership/test/cluster.test.ts
      - packages/membership/test/failure-detector.test.ts
      - packages/membership/test/repair.test.ts
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/cluster/real-clusters.test.ts
      - chaos/test/relays.test.ts
      - tests/topics/failures.test.ts
      - chaos/test/simulate/churn.test.ts
  - id: 2.5.2
    requirement: failure detection with stated time bounds and false-positive rate
    status: done
    where: packages/membership/src/core/failure-detector.ts
    tests:
      - packages/nodosum/test/shutdown.test.ts
      - packages/membership/test/port-checks.test.ts
      - packages/membership/test/failure-detector.test.ts
      - tests/membership/member-churn.test.ts
      - chaos/test/simulate/run-scenario.test.ts
      - packages/membership/test/cluster.test.ts
      - chaos/test/cluster/real-clusters.test.ts
      - tests/membership/stalls.test.ts
      - tests/network/without-udp.test.ts
    docs: [docs/production/failure-modes.md, docs/contributing/network.md]
  - id: 2.5.3
    requirement: quorum-gated operations over configured voters; a minority rejects within 2 s
    status: done
    where: packages/quorum
    tests:
      - packages/quorum/test/registers.test.ts
      - packages/quorum/test/simulation.test.ts
      - packages/quorum/test/voters.test.ts
      - tests/locks/locks.test.ts
      - packages/quorum/test/empty-disks.test.ts
      - packages/quorum/test/same-version.test.ts
      - tests/locks/lock-conformance.test.ts
      - tests/locks/several-locks.test.ts
      - packages/quorum/test/dead-holder.test.ts
      - tests/locks/synced-votes.test.ts
      - packages/quorum/test/locks.test.ts
      - chaos/test/locks.test.ts
      - chaos/test/ordinary-day/presets.test.ts
      - chaos/test/lock-upgrade.test.ts
      - chaos/test/ordinary-day/failover.test.ts
  - id: 2.5.4
    requirement: "reconnection with resume: no loss, no reordering"
    status: done
    where: packages/streams/src/driver/session.ts
    tests:
      - packages/streams/test/driver/resuming.test.ts
      - tests/network/broken-connections.test.ts
      - tests/network/proxy-restarts.test.ts
      - chaos/test/replaced-connections.test.ts
      - chaos/test/simulate/sessions.test.ts
      - tests/network/forgotten-connection.test.ts
      - packages/transport-quic/test/driver/lifecycle.test.ts
      - tests/topics/failures.test.ts
  - id: 2.5.5
    requirement: active probes measure RTT, loss and stalls per connection
    status: done
    where: packages/transport/src/driver/pool-maintenance.ts
    tests:
      - packages/transport/test/driver/pool-health.test.ts
      - packages/transport/test/core/connection-health.test.ts
      - packages/transport/test/driver/pool-moves.test.ts
      - tests/network/transport-moves.test.ts
      - packages/transport-quic/test/conformance.test.ts
      - packages/transport-quic/test/driver/forged-packets.test.ts

  # 3 Observability
  - id: 3.1.1
    requirement: "connections: transitions by state, active gauge, duration, errors by type"
    status: done
    where: packages/observability/src/core/connection-metrics.ts
    tests: [tests/monitoring/metrics-text.test.ts]
  - id: 3.1.2
    requirement: "streams: count by application and type, transitions, active, lifetime, leaked"
    status: done
    where: packages/observability/src/core/connection-metrics.ts
    tests:
      - tests/monitoring/metrics-text.test.ts
      - tests/monitoring/peer-metrics.test.ts
  - id: 3.1.3
    requirement: messages sent and received by application and peer, and dropped by reason; sizes by type; latency by application
    status: done
    note: Counting by peer needs the option peerMetrics. Topics count their drops by topic and their gaps by reason, and have no sizes or latency.
    where: packages/messaging/src/stats/peer-traffic.ts
    tests:
      - tests/monitoring/peer-metrics.test.ts
      - packages/messaging/test/stats/peer-traffic.test.ts
      - tests/monitoring/metrics-text.test.ts
      - tests/monitoring/topic-peer-metrics.test.ts
      - packages/adapters/test/peer-metrics.test.ts
    docs: [docs/production/monitoring.md]
  - id: 3.1.4
    requirement: "requests by application: count by status, duration, pending"
    status: done
    where: packages/observability/src/core/application-metrics.ts
    tests: [tests/monitoring/metrics-text.test.ts]
  - id: 3.1.5
    requirement: "resources: event loop lag and utilisation, handles, memory of streams, connections and buffers, size of every bounded map"
    status: partial
    note: The buffers of streams and calls are measured. The memory of connections shows only in the total of the process.
    where: packages/observability/src/core/process-metrics.ts
    tests:
      - packages/observability/test/adapters/prometheus.test.ts
      - tests/monitoring/tables.test.ts
  - id: 3.1.6
    requirement: "membership: cluster size, health, gossip messages, suspicion and refutation counts"
    status: done
    where: packages/membership/src/core/counters.ts
    tests:
      - packages/membership/test/driver/membership-service.test.ts
      - packages/membership/test/probes.test.ts
      - packages/membership/test/counters.test.ts
      - tests/monitoring/metrics-text.test.ts
  - id: 3.2.1
    requirement: OpenTelemetry spans for send, receive, request, handle
    status: done
    where: packages/observability/src/adapters/open-telemetry.ts
    tests:
      - tests/monitoring/tracing.test.ts
      - tests/postgres/postgres-traces.test.ts
      - tests/middleware/sentry-traces.test.ts
  - id: 3.2.2
    requirement: W3C trace context crosses nodes and relays
    status: done
    where: packages/messaging/src/receive/tracing.ts
    tests: [chaos/test/relays.test.ts, tests/monitoring/tracing.test.ts]
  - id: 3.2.3
    requirement: "span attributes: node, application, size, stream"
    status: done
    where: packages/observability/src/core/trace-names.ts
    tests: [tests/monitoring/tracing.test.ts]
  - id: 3.2.4
    requirement: sampling configurable; near-zero cost with no tracer registered
    status: done
    where: packages/observability/src/driver/tracer-watch.ts
    tests: [tests/monitoring/tracing.test.ts]
    benchmarks: [h2-request-64]
  - id: 3.3.1
    requirement: structured logs everywhere, one vocabulary of event names
    status: done
    where: packages/kernel/src/core/log-events.ts
    tests: [tests/monitoring/logs.test.ts]
    checks: ["log events, both ways"]
  - id: 3.3.2
    requirement: consistent log levels; the level can be changed at run time
    status: done
    where: packages/kernel/src/core/log-events.ts
    tests: [packages/nodosum/test/reconfigure.test.ts]
    checks: ["log events, both ways"]
  - id: 3.3.3
    requirement: correlation ids across nodes
    status: done
    where: packages/messaging/src/contracts/handler-context.ts
    tests: [tests/calls/correlation.test.ts]
  - id: 3.3.4
    requirement: high-volume debug logs are sampled
    status: done
    note: With the option debugLogSampling. It is off by default.
    where: packages/kernel/src/core/repeated-lines.ts
    tests:
      - packages/kernel/test/core/repeated-lines.test.ts
      - tests/monitoring/debug-sampling.test.ts
    docs: [docs/production/monitoring.md]
  - id: 3.3.5
    requirement: JSON lines with standard field names
    status: done
    where: packages/kernel/src/adapters/json-logger.ts
    tests: [tests/monitoring/logs.test.ts]
  - id: 3.3.6
    requirement: payloads and secrets never logged by default
    status: done
    where: packages/kernel/src/core/error-fields.ts
    tests: [tests/security/secrets.test.ts, tests/security/privacy/canary.test.ts]
  - id: 3.4.1
    requirement: GET /debug/connections, /debug/streams, /debug/applications, /debug/pending-requests, POST /debug/drain
    status: done
    where: packages/admin/src/adapters/routes
    tests: [tests/admin/admin.test.ts, packages/admin/test/http-api.test.ts]
  - id: 3.4.2
    requirement: CPU profile, heap profile, event loop report on demand, also in pprof form
    status: done
    where: packages/admin/src/adapters/diagnostics
    tests: [packages/admin/test/adapters/pprof.test.ts]
  - id: 3.4.3
    requirement: connection dump
    status: done
    where: packages/admin/src/adapters/routes/debug-routes.ts
    tests: [tests/admin/admin.test.ts]
  - id: 3.4.4
    requirement: stream dump with keys and last activity
    status: done
    where: packages/admin/src/adapters/routes/debug-routes.ts
    tests: [tests/admin/admin.test.ts]
  - id: 3.5.1
    requirement: "critical alerts: connection failures > 5 %, drops > 0.1 %, request timeouts > 1 %, memory growth, cluster size divergence"
    status: done
    where: packages/observability/prometheus/nodosum.rules.yml
    tests:
      - packages/observability/test/prometheus/alerts.test.ts
      - tests/monitoring/prometheus.test.ts
  - id: 3.5.2
    requirement: "warning alerts: churn, stream growth, pending requests, slow processing; all tested with promtool"
    status: done
    where: packages/observability/prometheus/nodosum.rules.yml
    tests: [packages/observability/test/prometheus/alerts.test.ts]

  # 4 Security
  - id: 4.1.1
    requirement: mutual TLS on every transport, checked on both sides
    status: done
    where: packages/transport-h2/src/driver/peer-check.ts
    tests:
      - packages/transport-quic/test/conformance.test.ts
      - packages/transport-quic/test/driver/authentication.test.ts
      - packages/transport-h2/test/conformance.test.ts
      - packages/transport-h2/test/driver/authentication.test.ts
  - id: 4.1.2
    requirement: certificates and CA reload without a restart or message loss
    status: done
    where: packages/security/src/service/certificate-reloader.ts
    tests:
      - tests/security/certificate-files.test.ts
      - packages/security/test/files/file-watch.test.ts
      - tests/network/connections.test.ts
      - tests/security/simultaneous-reload.test.ts
      - packages/transport/test/driver/pool-lifetime.test.ts
  - id: 4.1.3
    requirement: strict certificate validation that no option disables
    status: done
    where: packages/security/src/pki/peer-verifier.ts
    tests:
      - packages/transport-h2/test/driver/authentication.test.ts
      - packages/transport-h2/test/conformance.test.ts
      - packages/transport-quic/test/conformance.test.ts
      - packages/transport-quic/test/driver/resumption.test.ts
      - packages/transport-quic/test/adapters/quiche-binding.test.ts
      - packages/transport/test/core/identify-peer.test.ts
    checks: [no switch loosens validation]
  - id: 4.1.4
    requirement: expiry gauge, health check and alert
    status: done
    where: packages/nodosum/src/api/health.ts
    tests:
      - packages/nodosum/test/probes.test.ts
      - tests/monitoring/metrics-text.test.ts
      - packages/observability/test/prometheus/alerts.test.ts
  - id: 4.1.5
    requirement: revocation by signed CRL, and by deny list; live connections of a revoked node close within 5 s
    status: done
    where: packages/security/src/revocation/revocations.ts
    tests:
      - tests/security/revocation.test.ts
      - packages/security/test/pki/revocation-list.test.ts
      - tests/security/revocation-bundles.test.ts
      - tests/security/withdrawn-trust.test.ts
      - packages/security/test/revocation/revocations.test.ts
      - tests/admin/admin-clients.test.ts
  - id: 4.2.1
    requirement: cluster key authenticates gossip, with replay protection
    status: done
    where: packages/security/src/gossip-keys/packet-seal.ts
    tests:
      - packages/security/test/gossip-keys/packet-seal.test.ts
      - packages/nodosum/test/create-node.test.ts
      - packages/transport-quic/test/driver/silent-port.test.ts
      - tests/security/refused-packets.test.ts
  - id: 4.2.2
    requirement: "ACL per application: who may call it, and on which nodes, enforced by the receiver"
    status: done
    note: A caller is a node, identified by its certificate, and not a module within it.
    where: packages/messaging/src/receive/admission.ts
    tests:
      - tests/security/access.test.ts
      - packages/security/test/core/access-rules.test.ts
      - tests/security/control-access.test.ts
      - packages/messaging/test/receive/access.test.ts
      - tests/topics/calls.test.ts
      - tests/state/access.test.ts
  - id: 4.2.3
    requirement: ACL for joining nodes
    status: done
    where: packages/security/src/access/access-control.ts
    tests:
      - tests/security/access.test.ts
      - packages/membership/test/admission.test.ts
      - packages/membership/test/driver/membership-service.test.ts
      - chaos/test/simulate/run-scenario.test.ts
      - tests/security/admission.test.ts
  - id: 4.2.4
    requirement: audit log of authentication and authorization decisions, rotations, drains and bans; tamper-evident
    status: done
    where: packages/security/src/audit/audit-log.ts
    tests:
      - tests/security/audit.test.ts
      - packages/security/test/audit/verify-audit.test.ts
      - apps/cli/test/audit.test.ts
  - id: 4.2.5
    requirement: the shared secret and the gossip key rotate without downtime
    status: done
    where: apps/cli/src/commands/keys.ts
    tests:
      - apps/cli/test/keys.test.ts
      - tests/security/gossip-keys.test.ts
      - tests/security/shared-secret.test.ts
      - tests/network/without-udp.test.ts
  - id: 4.3.1
    requirement: all traffic is encrypted, including gossip
    status: done
    where: packages/security/src/gossip-keys/packet-seal.ts
    note: "Nodes have no unencrypted mode: all traffic uses TLS 1.3 or encrypted packets."
    tests:
      - chaos/test/captured-traffic.test.ts
      - packages/security/test/gossip-keys/packet-seal.test.ts
      - packages/transport-h2/test/driver/authentication.test.ts
      - packages/transport-quic/test/conformance.test.ts
  - id: 4.3.2
    requirement: optional end-to-end payload encryption that relays cannot read
    status: done
    where: packages/store/src/encryption/encrypted-store.ts
    note: "It holds for the mesh and for cohorts, because relays forward TLS between the two endpoints. Payloads stored along the route are encrypted with payloadKeys. Hubs, which are off by default, can read what they forward."
    tests:
      - packages/store/test/encrypted-store.test.ts
      - tests/jobs/encrypted-messages.test.ts
      - tests/jobs/cluster-record.test.ts
  - id: 4.3.3
    requirement: "secret providers: file, environment, exec, Vault; interface for KMS"
    status: done
    where: packages/security/src/secrets/secret-sources.ts
    note: The Vault tests use a mock of its documented API, not a real server. The interface for a KMS is payloadKeys.
    tests: [tests/security/secret-sources.test.ts]
  - id: 4.3.4
    requirement: credentials can come from a secret store; none is in plain text on disk, or in logs, errors, dumps or config output
    status: partial
    note: Rotated gossip keys in the data directory, and the keys that the CLI generates, are unencrypted files that only their owner can read.
    where: packages/nodosum/src/config/redacted-config.ts
    tests:
      - tests/admin/admin.test.ts
      - tests/security/secrets.test.ts
      - tests/security/secret-sources.test.ts
  - id: 4.4.1
    requirement: rate limits per peer and application
    status: done
    where: packages/messaging/src/policy/quotas.ts
    tests:
      - packages/messaging/test/policy/quotas.test.ts
      - packages/messaging/test/contracts/load.test.ts
  - id: 4.4.2
    requirement: message size limit, checked before allocation, locally and remotely
    status: done
    where: packages/streams/src/wire/frame-decoder.ts
    tests:
      - packages/streams/test/wire/frames.test.ts
      - tests/calls/payloads.test.ts
      - packages/messaging/test/send/sending.test.ts
      - packages/kernel/test/adapters/codec/hostile-payloads.test.ts
  - id: 4.4.3
    requirement: connection limits per source
    status: done
    where: packages/transport/src/core/admission.ts
    tests:
      - packages/transport/test/driver/pool-accepting.test.ts
      - packages/kernel/test/core/host-port.test.ts
      - packages/transport-h2/test/driver/limits.test.ts
      - packages/transport-quic/test/driver/retry.test.ts
  - id: 4.4.4
    requirement: broadcast fan-out limited; replies to unverified addresses never larger than the request
    status: done
    where: packages/transport-quic/src/driver/packet-router.ts
    tests:
      - packages/transport-quic/test/driver/silent-port.test.ts
      - packages/transport-quic/test/driver/retry.test.ts
      - packages/transport-quic/test/driver/forgotten-connections.test.ts
      - chaos/test/flood.test.ts
      - packages/messaging/test/receive/contexts.test.ts
  - id: 4.4.5
    requirement: misbehaving nodes are scored and temporarily banned
    status: done
    where: packages/security/src/access/bans.ts
    tests: [tests/security/bans.test.ts, chaos/test/simulate/stack.test.ts]

  # 5 Performance
  - id: 5.1.1
    requirement: "benchmark: throughput with 2, 3, 10, 50 and 100 nodes"
    status: done
    where: benchmarks/src/cluster.ts
    benchmarks: [cluster-2, cluster-3, cluster-10, cluster-50, cluster-100]
  - id: 5.1.2
    requirement: "benchmark: latency at p50, p95 and p99"
    status: done
    where: benchmarks/src/run-work.ts
    benchmarks: [h2-latency, quic-latency]
  - id: 5.1.3
    requirement: "benchmark: time to connect N nodes"
    status: done
    note: "The saved results cover 2 to 100 nodes, all on one machine."
    where: benchmarks/src/cluster.ts
    benchmarks: [cluster-2, cluster-3, cluster-10, cluster-50, cluster-100]
  - id: 5.1.4
    requirement: "benchmark: time to create streams at scale"
    status: done
    note: "Each of 50 nodes on one machine opens lanes to every other. Two more cases measure the byte streams of one connection."
    docs: [benchmarks/RESULTS.md]
    where: benchmarks/src/lanes.ts
    benchmarks: [lanes-50, transport-h2-streams, transport-quic-streams]
  - id: 5.1.5
    requirement: "benchmark: requests and responses"
    status: done
    where: benchmarks/src/run-work.ts
    benchmarks:
      [
        request-10,
        request-50,
        h2-request-64,
        quic-request-64,
        h2-contract-64,
        auto-mtu1500-request-64,
      ]
  - id: 5.2.1
    requirement: p99 under 10 ms within one node
    status: done
    note: "Measured at 10,000 requests a second, open loop."
    where: benchmarks/src/latency-subjects.ts
    benchmarks: [local-latency]
  - id: 5.2.2
    requirement: p99 under 100 ms between nodes
    status: partial
    note: It holds between two nodes at 10,000 requests a second with a round trip of 50 ms, and for everyday requests among up to 100 warm processes. On two shared cores it can fail while 50 or more processes are cold, and for publishes to 100.
    where: benchmarks/src/latency-subjects.ts
    benchmarks: [rtt50-latency]
  - id: 5.2.3
    requirement: more than 10,000 messages per second per node
    status: done
    where: benchmarks/src/run-work.ts
    benchmarks: [h2-oneway, quic-oneway]
  - id: 5.2.4
    requirement: 100 or more nodes without degradation
    status: partial
    where: benchmarks/src/everyday
    note: Measured only on one machine with two cores. A call costs more CPU time among 100 processes than among 10, a publish costs more with each subscriber, and on a slow processor calls can time out after a cold start. The load scenario few-links misses its latency limit.
    tests: [tests/hubs/routing.test.ts, tests/hubs/faults.test.ts, tests/hubs/joining.test.ts]
    benchmarks: [request-10, cold-100, hubs-100, cluster-100]
  - id: 5.2.5
    requirement: less than 1 GB for an idle node in a cluster of 100
    status: done
    where: benchmarks/src/cluster.ts
    benchmarks: [cluster-50, cluster-100]
  - id: 5.3.1
    requirement: no string building on the hot path
    status: done
    where: benchmarks/src/heap-allocations.ts
    tests:
      - benchmarks/test/heap-allocations.test.ts
      - packages/transport-quic/test/driver/packet-router.test.ts
  - id: 5.3.2
    requirement: pooled buffers
    status: done
    where: packages/streams/src/core/slab-pool.ts
    tests:
      - packages/transport-quic/test/driver/packet-sender.test.ts
      - packages/streams/test/core/send-stream.test.ts
  - id: 5.3.3
    requirement: allocations on the send path are profiled, reduced and budgeted
    status: done
    note: A send of bytes allocates no string, promise or closure. Typed calls also allocate the objects that they encode and validate.
    where: benchmarks/src/heap-allocations.ts
    tests: [benchmarks/test/heap-allocations.test.ts]
  - id: 5.3.4
    requirement: no copy of a payload where one can be avoided
    status: partial
    where: packages/streams/src/core/send-stream.ts
    note: "Another design could avoid five copies: of a binary request for its retries, of a fragment that spans chunks, of small chunks for QUIC, of a node's call to itself, and of a buffered item of a stream. Hubs add more."
    tests: [packages/streams/test/core/send-stream.test.ts]
  - id: 5.3.5
    requirement: QUIC flow control, window and packet sizes tuned by measurement
    status: done
    where: packages/transport-quic/src/options.ts
    docs: [docs/contributing/layers.md]

  # 6 Operations
  - id: 6.1.1
    requirement: rolling deployment under load without loss
    status: done
    note: Tests deploy real processes on one machine. No manifest of docs/deploy has run in a container engine.
    where: chaos/src/delivery/upgrade.ts
    tests:
      - chaos/test/delivery/upgrade.test.ts
      - tests/state/ownership.test.ts
      - tests/state/messages.test.ts
      - tests/state/large-handover.test.ts
      - tests/state/only-copy.test.ts
      - tests/state/unload.test.ts
      - tests/state/drain-report.test.ts
      - packages/adapters/test/rate-limit.test.ts
      - packages/adapters/test/rate-limit-processes.test.ts
      - apps/storefront/test/production.test.ts
  - id: 6.1.2
    requirement: "blue/green: two clusters side by side, traffic switched by tag or cluster name"
    status: done
    where: docs/production/upgrading.md
    tests: [docs/test/blue-green.test.ts]
  - id: 6.1.3
    requirement: "canary: shift a growing share of requests to nodes of a new version"
    status: done
    where: docs/production/upgrading.md
    tests: [docs/test/canary.test.ts]
  - id: 6.1.4
    requirement: rollback procedure, tested
    status: done
    where: docs/production/upgrading.md
    tests: [docs/test/canary.test.ts, chaos/test/delivery/upgrade.test.ts]
  - id: 6.1.5
    requirement: drain and restart without a failed request
    status: done
    where: packages/nodosum/src/lifecycle/drain.ts
    tests:
      - tests/deploys/drain.test.ts
      - tests/jobs/shutdown.test.ts
      - tests/jobs/leaving-workers.test.ts
      - chaos/test/ordinary-day/virtual-day.test.ts
      - chaos/test/ordinary-day/real-day.test.ts
      - packages/nodosum/test/testing/test-cluster.test.ts
      - apps/storefront/test/production.test.ts
      - tests/combinations/combinations.test.ts
      - packages/adapters/test/nestjs-terminus.test.ts
  - id: 6.2.1
    requirement: configuration validated at start, all errors at once, with the path and a suggestion
    status: done
    where: packages/nodosum/src/config/node-schema.ts
    tests:
      - packages/nodosum/test/create-node.test.ts
      - packages/kernel/test/options/define-options.test.ts
      - packages/nodosum/test/environment.test.ts
      - tests/diagnosis/mistakes.test.ts
  - id: 6.2.2
    requirement: configuration has a version and a hash; changes are logged, and drift between nodes is visible
    status: done
    where: packages/nodosum/src/config/shared-configuration.ts
    tests:
      - packages/nodosum/test/configuration.test.ts
      - tests/security/audit.test.ts
  - id: 6.2.3
    requirement: hot reload of the options that allow it; the result lists the others
    status: done
    where: packages/nodosum/src/config/reconfigure.ts
    tests:
      - packages/nodosum/test/reconfigure.test.ts
      - packages/messaging/test/state/reconfigure.test.ts
      - tests/combinations/combinations.test.ts
  - id: 6.2.4
    requirement: profiles and overlays for development, staging and production
    status: done
    where: packages/kernel/src/adapters/environment.ts
    note: A base and its overlays are plain objects, as docs/production/configuration.md shows. The library reads no configuration files.
    tests: [packages/nodosum/test/profiles.test.ts, packages/nodosum/test/environment.test.ts]
  - id: 6.2.5
    requirement: configuration reference and JSON Schema generated from the schema
    status: done
    where: tools/check/src/reference.ts
    docs: [docs/options.md, docs/options.schema.json]
  - id: 6.3.1
    requirement: store backup and restore, online
    status: done
    where: packages/store/src/sqlite/sqlite-store.ts
    tests: [packages/store/test/sqlite-store.test.ts, apps/cli/test/dead-letters.test.ts]
  - id: 6.3.2
    requirement: "disaster recovery: rebuild a cluster from nothing, tested"
    status: done
    where: docs/production/recovery.md
    tests: [docs/test/recovery.test.ts]
  - id: 6.3.3
    requirement: retention policies for logs, metrics and traces; options for dead letters and the audit log
    status: done
    where: packages/jobs/src/engine/cleaner.ts
    note: Nodosum stores no logs, metrics or traces, so their policy is advice for the systems that do. Dead letters and the audit log have options for age and count.
    tests:
      - packages/security/test/audit/audit-log.test.ts
      - packages/messaging/test/guarantee/dead-letters.test.ts
    docs: [docs/production/monitoring.md]
  - id: 6.4.1
    requirement: capacity calculator with constants from measurements
    status: done
    note: "Its CPU estimate is within 30 % of every saved case that it models, including the runs in which calls failed. All were measured on one machine."
    where: apps/cli/src/capacity/capacity.ts
    tests:
      [
        apps/cli/test/capacity.test.ts,
        benchmarks/test/capacity.test.ts,
        benchmarks/test/everyday.test.ts,
      ]
  - id: 6.4.2
    requirement: "scaling guide: when to add nodes, and when to give a node more"
    status: done
    where: docs/capacity.md
    docs: [docs/capacity.md, docs/production/overload.md]
  - id: 6.4.3
    requirement: quotas per application
    status: done
    where: packages/messaging/src/policy/application-policy.ts
    tests: [packages/messaging/test/policy/quotas.test.ts]
  - id: 6.4.4
    requirement: sizing tables for different workloads
    status: done
    where: docs/capacity.md
    tests: [benchmarks/test/capacity.test.ts]
    docs: [docs/capacity.md]
  - id: 6.5.1
    requirement: a runbook for each alert and incident, with exact commands
    status: done
    where: docs/runbooks.md
    tests: [tools/check/test/rules/files-and-pages.test.ts, docs/test/runbooks.test.ts]
  - id: 6.5.2
    requirement: recovery procedures for lost connections, partitions and failed nodes
    status: done
    where: docs/production/recovery.md
    tests:
      - docs/test/recovery.test.ts
      - docs/test/runbooks.test.ts
    docs: [docs/runbooks.md, docs/production/recovery.md]
  - id: 6.5.3
    requirement: runbooks for debugging
    status: done
    where: docs/troubleshooting.md
    tests: [docs/test/runbooks.test.ts]
  - id: 6.5.4
    requirement: when and how to escalate; tests run the commands of each runbook under its fault
    status: done
    where: docs/test/runbooks.test.ts
    tests: [docs/test/runbooks.test.ts]
    docs: [docs/runbooks.md, docs/troubleshooting.md]

  # 7 Testing
  - id: 7.1.1
    requirement: coverage over 80 % on critical paths, enforced
    status: done
    where: vitest.config.ts
    checks: [coverage]
    docs: [vitest.config.ts]
  - id: 7.1.2
    requirement: tests of the connection lifecycle
    status: done
    where: packages/transport/src/conformance
    note: "QUIC and HTTP/2 are tested on real sockets, also over faulty links. The simulator replaces them with a transport that passes the same conformance suite."
    tests:
      - tests/network/broken-connections.test.ts
      - tests/security/simultaneous-reload.test.ts
      - packages/transport/test/conformance/simulated-transport.test.ts
      - packages/transport/test/conformance/planted-faults.test.ts
      - packages/transport-quic/test/conformance.test.ts
      - packages/transport-h2/test/conformance.test.ts
      - packages/transport-quic/test/ethernet-conformance.test.ts
      - packages/transport-h2/test/ethernet-conformance.test.ts
      - packages/transport-h2/test/driver/lifecycle.test.ts
      - packages/transport-quic/test/driver/lifecycle.test.ts
      - chaos/test/transports-over-faulty-links.test.ts
  - id: 7.1.3
    requirement: tests of the stream lifecycle
    status: done
    where: chaos/src/simulate/sessions
    tests:
      - chaos/test/simulate/sessions.test.ts
      - tests/network/broken-connections.test.ts
      - packages/streams/test/core/stream-state.test.ts
  - id: 7.1.4
    requirement: tests of the message lifecycle
    status: done
    where: packages/messaging/test
    tests:
      - packages/messaging/test/send/outcomes.test.ts
      - tests/combinations/combinations.test.ts
      - tests/calls/first-requests.test.ts
  - id: 7.1.5
    requirement: tests of errors
    status: done
    where: packages/messaging/test
    tests:
      - packages/messaging/test/send/retry-policy.test.ts
      - packages/messaging/test/receive/isolation.test.ts
      - packages/messaging/test/send/outcomes.test.ts
      - tests/diagnosis/mistakes.test.ts
      - tests/combinations/combinations.test.ts
  - id: 7.1.6
    requirement: simulation explores interleavings with random schedules (the Node.js counterpart of a race detector)
    status: done
    where: chaos/src/simulate
    tests:
      - chaos/test/simulate/stack.test.ts
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/simulate/planted-bugs.test.ts
      - chaos/test/simulate/sessions.test.ts
      - packages/testkit/test/simulation.test.ts
      - chaos/test/simulate/churn.test.ts
  - id: 7.2.1
    requirement: clusters of 3, 5 and 10 real processes
    status: done
    where: chaos/src/cluster
    tests: [chaos/test/cluster/real-clusters.test.ts, chaos/test/delivery/no-fault.test.ts]
  - id: 7.2.2
    requirement: every message between real processes is received
    status: done
    where: chaos/src/delivery
    tests: [chaos/test/delivery/real-faults.test.ts, chaos/test/delivery/delivery-audit.test.ts]
  - id: 7.2.3
    requirement: every request between real processes gets its response
    status: done
    where: chaos/src/delivery
    tests: [chaos/test/delivery/real-faults.test.ts, chaos/test/delivery/delivery-audit.test.ts]
  - id: 7.2.4
    requirement: a broadcast between real processes reaches every member
    status: done
    where: chaos/src/delivery
    tests:
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/delivery/delivery-audit.test.ts
      - packages/adapters/test/socket-io-processes.test.ts
      - packages/adapters/test/graphql-processes.test.ts
  - id: 7.2.5
    requirement: registration of applications between real processes
    status: done
    where: chaos/src/delivery
    tests: [chaos/test/delivery/no-fault.test.ts]
  - id: 7.3.1
    requirement: "chaos: partitions that split the cluster"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/cluster/real-clusters.test.ts
      - chaos/test/simulate/stack.test.ts
  - id: 7.3.2
    requirement: "chaos: slow node"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/standstill.test.ts
      - chaos/test/cluster/real-clusters.test.ts
      - tests/membership/stalls.test.ts
      - chaos/test/simulate/stack.test.ts
  - id: 7.3.3
    requirement: "chaos: random crashes"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/simulate/sessions.test.ts
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/cluster/real-clusters.test.ts
  - id: 7.3.4
    requirement: "chaos: packet loss"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/transports-over-faulty-links.test.ts
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/delivery/delivery-audit.test.ts
  - id: 7.3.5
    requirement: "chaos: latency as between regions"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/transports-over-faulty-links.test.ts
      - chaos/test/delivery/real-faults.test.ts
      - chaos/test/delivery/delivery-audit.test.ts
  - id: 7.3.6
    requirement: "chaos: nodes keep joining and leaving"
    status: done
    where: chaos
    tests:
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/cluster/real-clusters.test.ts
      - chaos/test/simulate/stack.test.ts
      - chaos/test/ordinary-day/real-day.test.ts
      - chaos/test/simulate/churn.test.ts
  - id: 7.3.7
    requirement: "chaos: exhaustion of CPU, memory and file descriptors"
    status: done
    where: chaos/src/exhaustion
    tests:
      - chaos/test/exhaustion.test.ts
      - chaos/test/simulate/run-scenario.test.ts
  - id: 7.3.8
    requirement: "chaos: sudden storms of messages"
    status: done
    where: chaos
    tests:
      - chaos/test/cluster/real-clusters.test.ts
      - chaos/test/simulate/run-scenario.test.ts
      - chaos/test/simulate/stack.test.ts
  - id: 7.4.1
    requirement: at least 24 hours at 70 % of capacity
    status: partial
    where: chaos/src/soak
    note: The longest real run took one hour. A day runs only on virtual time, at a low rate and without sockets or a database.
    tests:
      - chaos/test/soak/virtual-soak.test.ts
      - chaos/test/load/real-load.test.ts
      - chaos/test/soak/real-soak.test.ts
      - chaos/test/soak/judge-soak.test.ts
  - id: 7.4.2
    requirement: "load: twice the peak"
    status: done
    where: chaos/src/load
    tests:
      - chaos/test/load/real-load.test.ts
      - chaos/test/load/judgement.test.ts
      - chaos/test/load/goodput.test.ts
      - chaos/test/load/cpu-quota.test.ts
      - apps/cli/test/load-test-postgres.test.ts
  - id: 7.4.3
    requirement: "load: gradual growth from 0 to 100 nodes"
    status: done
    note: "The recorded run, chaos/results/growth.json, grows from 2 to 100 nodes, which share 12 processes. No call fails. The cost of a message rises by 30 %, which is the scenario's limit."
    where: chaos/src/load
    tests: [chaos/test/load/real-load.test.ts, chaos/test/load/judgement.test.ts]
  - id: 7.4.4
    requirement: "load: largest messages"
    status: done
    where: chaos/src/load
    tests:
      - chaos/test/load/real-load.test.ts
      - chaos/test/load/judgement.test.ts
      - chaos/test/load/measuring.test.ts
  - id: 7.4.5
    requirement: "load: many nodes broadcast at once"
    status: done
    where: chaos/src/load
    tests:
      - chaos/test/load/real-load.test.ts
      - chaos/test/load/judgement.test.ts
      - chaos/test/load/chapters.test.ts
  - id: 7.5.1
    requirement: "failure injection: an expiring certificate is reported, and can be rotated"
    status: done
    where: tests/security/expired-certificate.test.ts
    tests: [tests/security/expired-certificate.test.ts]
  - id: 7.5.2
    requirement: "failure injection: gossip fails"
    status: done
    where: packages/membership/src/driver
    tests:
      - tests/security/refused-packets.test.ts
      - tests/network/without-udp.test.ts
      - tests/membership/data-directory.test.ts
      - chaos/test/lost-gossip.test.ts
  - id: 7.5.3
    requirement: "failure injection: transport fails"
    status: done
    where: chaos/src/flood/run-flood.ts
    tests:
      - chaos/test/flood.test.ts
      - packages/transport-quic/test/driver/forgotten-connections.test.ts
      - packages/transport-quic/test/driver/forged-packets.test.ts
      - chaos/test/narrow-path.test.ts
      - tests/network/without-udp.test.ts
      - tests/network/forgotten-connection.test.ts
  - id: 7.5.4
    requirement: "failure injection: full disk"
    status: done
    where: packages/store/test/full-disk.ts
    tests:
      - packages/store/test/sqlite-store.test.ts
      - tests/membership/data-directory.test.ts
      - chaos/test/simulate/stored.test.ts
  - id: 7.5.5
    requirement: "failure injection: a node degrades gracefully when memory runs out"
    status: done
    where: chaos/src/exhaustion
    tests: [chaos/test/exhaustion.test.ts]
  - id: 7.6.1
    requirement: upgrade from version N to N+1
    status: done
    where: chaos/src/delivery/upgrade.ts
    note: N is the last release. Nodes of older releases are not supported.
    tests:
      - chaos/test/delivery/upgrade.test.ts
      - chaos/test/stored/job-feature-upgrade.test.ts
      - chaos/test/stored/kept-job-upgrade.test.ts
      - chaos/test/lock-upgrade.test.ts
      - chaos/test/voter-upgrade.test.ts
  - id: 7.6.2
    requirement: mixed versions in one cluster
    status: done
    where: chaos/src/delivery/upgrade.ts
    tests:
      - chaos/test/delivery/upgrade.test.ts
      - chaos/test/guarantees/mixed-releases.test.ts
      - chaos/test/admin-upgrade.test.ts
      - packages/admin/test/topics.test.ts
  - id: 7.6.3
    requirement: upgrade without loss
    status: done
    where: chaos/src/delivery/upgrade.ts
    tests: [chaos/test/delivery/upgrade.test.ts]
  - id: 7.6.4
    requirement: errors trigger an automatic rollback
    status: done
    note: It is tested with real processes, but not in a container engine.
    where: docs/production/upgrading.md
    tests: [apps/cli/test/canary.test.ts, docs/test/canary.test.ts]

  # 8 Documentation
  - id: 8.1.1
    requirement: "architecture: overview"
    status: done
    where: ARCHITECTURE.md
    checks: [links between pages]
    docs: [ARCHITECTURE.md, README.md]
  - id: 8.1.2
    requirement: "architecture: component diagram"
    status: done
    where: ARCHITECTURE.md
    docs: [ARCHITECTURE.md]
  - id: 8.1.3
    requirement: "architecture: sequence diagrams of message flow and connection establishment"
    status: done
    where: ARCHITECTURE.md
    tests: [docs/test/diagrams.test.ts]
    docs: [ARCHITECTURE.md, docs/start/concepts.md]
  - id: 8.1.4
    requirement: "architecture: failure mode analysis"
    status: done
    where: docs/production/failure-modes.md
    docs: [docs/production/failure-modes.md, docs/contributing/network.md]
  - id: 8.1.5
    requirement: "architecture: formulas for connections and memory"
    status: done
    where: docs/capacity.md
    tests: [benchmarks/test/capacity.test.ts]
    docs: [docs/capacity.md]
  - id: 8.2.1
    requirement: API guide
    status: done
    where: docs/api/nodosum.md
    note: The guide is in docs/guide. The reference is generated from the types and their comments.
    tests: [tools/check/test/api-pages.test.ts]
    checks: [tools/check/src/reference.ts]
    docs: [docs/guide/contracts.md, docs/api/nodosum.md]
  - id: 8.2.2
    requirement: configuration reference, generated
    status: done
    where: docs/options.md
    checks: [tools/check/src/reference.ts]
    docs: [docs/options.md]
  - id: 8.2.3
    requirement: error reference, generated
    status: done
    where: docs/errors.md
    checks: [tools/check/src/reference.ts, "error codes, both ways"]
    docs: [docs/errors.md]
  - id: 8.2.4
    requirement: metric reference, generated
    status: done
    where: docs/metrics.md
    checks: [tools/check/src/reference.ts]
    docs: [docs/metrics.md]
  - id: 8.2.5
    requirement: examples of common usage, which run in CI
    status: done
    where: packages
    note: "`npm run test:release` runs every whole program in a README or page against the packed packages, and tests the example apps Storefront and Bazaar. The workflow runs it for every commit on main."
    tests:
      - tools/release/test/pages.test.ts
      - docs/test/guides.test.ts
      - apps/storefront/test/dev.test.ts
      - apps/storefront/test/production.test.ts
      - apps/storefront/test/recipes.test.ts
    checks: [snippets in pages]
  - id: 8.3.1
    requirement: installation guide
    status: done
    where: docs/start/installation.md
    note: Tested on Linux x64. A smoke test runs on Windows's Node under Wine and on Arm's under qemu-user. macOS is untested.
    tests:
      - tests/network/connections.test.ts
      - tools/check/test/prepare.test.ts
    docs: [docs/start/installation.md]
  - id: 8.3.2
    requirement: upgrade guide
    status: done
    where: docs/production/upgrading.md
    tests: [chaos/test/delivery/upgrade.test.ts]
    docs: [docs/production/upgrading.md]
  - id: 8.3.3
    requirement: troubleshooting guide
    status: done
    where: packages/nodosum/src/diagnosis/diagnose.ts
    tests: [tests/diagnosis/ten-mistakes.test.ts, apps/cli/test/doctor.test.ts]
    docs: [docs/troubleshooting.md]
  - id: 8.3.4
    requirement: tuning guide
    status: done
    where: docs/production/overload.md
    docs: [docs/production/overload.md]
  - id: 8.3.5
    requirement: hardening guide
    status: done
    where: docs/production/checklist.md
    docs: [docs/production/checklist.md]
  - id: 8.4.1
    requirement: how to contribute
    status: done
    where: CONTRIBUTING.md
    docs: [CONTRIBUTING.md]
  - id: 8.4.2
    requirement: how to set up
    status: done
    where: CONTRIBUTING.md
    tests: [tools/check/test/bootstrap.test.ts]
    docs: [CONTRIBUTING.md]
  - id: 8.4.3
    requirement: style guide
    status: done
    where: CONTRIBUTING.md
    checks: [package boundaries, shape of files]
    docs: [CONTRIBUTING.md]
  - id: 8.4.4
    requirement: how to test
    status: done
    where: CONTRIBUTING.md
    checks: [test hygiene]
    docs: [CONTRIBUTING.md]
  - id: 8.4.5
    requirement: how to release
    status: done
    where: CONTRIBUTING.md
    tests: [tools/release/test/packages.test.ts]
    checks: [changesets]
    docs: [CONTRIBUTING.md]

  # 9 Governance
  - id: 9.1.1
    requirement: Apache-2.0 licence
    status: done
    where: LICENSE
    checks: [licences of dependencies]
    docs: [LICENSE]
  - id: 9.1.2
    requirement: licence audit of dependencies
    status: done
    where: tools/check/src/rules/licences.ts
    tests:
      [tools/check/test/rules/files-and-pages.test.ts, tools/check/test/package-contents.test.ts]
    checks: [licences of dependencies]
  - id: 9.1.3
    requirement: CI checks that licences are compatible
    status: done
    where: tools/check/src/check.ts
    checks: [licences of dependencies]
  - id: 9.2.1
    requirement: security policy with a way to report vulnerabilities
    status: done
    where: SECURITY.md
    docs: [SECURITY.md]
  - id: 9.2.2
    requirement: automated scanning of dependencies for CVEs, and SBOMs
    status: partial
    where: .github/workflows/security.yml
    note: Each release gets SBOMs. A workflow and Dependabot are configured to scan dependencies, and a weekly workflow to test the newest libraries; none is verified on GitHub.
    tests: [tools/check/test/make-sboms.test.ts, tools/check/test/library-versions.test.ts]
    docs: [.github/dependabot.yml]
  - id: 9.2.3
    requirement: static analysis with security rules
    status: done
    where: tools/check/security-rules.jsonc
    note: Every check runs security rules from three ESLint plugins, which do not follow data across files. CodeQL is configured but not verified on GitHub.
    tests: [tools/check/test/security-analysis.test.ts]
    checks: [oxlint, purity of core/ and wire/]
  - id: 9.2.4
    requirement: a security audit and penetration test by outsiders
    status: open
    note: None has taken place. The threat model and its attack suite are the project's own.
  - id: 9.3.1
    requirement: semantic versioning
    status: done
    where: docs/policies.md
    checks: [changesets]
    docs: [docs/policies.md]
  - id: 9.3.2
    requirement: changelog of every visible change
    status: done
    where: .changeset
    checks: [changesets]
  - id: 9.3.3
    requirement: policy for breaking changes
    status: done
    where: docs/policies.md
    docs: [docs/policies.md]
  - id: 9.3.4
    requirement: policy for deprecations, with a timeline for removals
    status: done
    where: docs/policies.md
    docs: [docs/policies.md]
