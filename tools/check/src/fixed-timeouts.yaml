# The timeouts that no option sets, by package, for docs/options.md.
# Each row is: what times out | why it is fixed | its constants, each as the file's base name and the constant's name.
messaging:
  - One attempt of a job | A backstop for a handler that never ends | stored-call deliveryMsMax
  - Starting a job that another worker could take | The job goes to that worker | job-sender takeBackMs
  - Asking a worker for an unreported job result | The worker replies from memory | job-sender resultTimeoutMs
  - Asking whether unusable jobs still exist | Affects only a health check | unusable-jobs askTimeoutMs
  - A notice of missed broadcasts | It is sent again | gap-notifier retryMaxMs
  - Waiting for a subscriber that makes no progress | One subscriber must not hold up the publisher | feed patienceMs
  - Announcing a new publisher | A subscriber that is silent for longer assumes a gap | status-exchange announceMs
  - A call's wait for its key's state or owner | Outlasts failure detection with the default options | key-calls waitMs, keyed-sends rerouteMs
  - A reservation that keeps a key from its new owner | Breaks a deadlock before a request times out by default | reservations graceMs
  - Asking members before taking over keys | They reply from memory | claims probeTimeoutMs, claims prepareTimeoutMs
  - One page of a state handover | Pages are limited in size | claims pullTimeoutMs
  - A state handover without progress in `close` | A drain takes a deadline instead | node-state closeTimeoutMs
jobs:
  - The wait for one receiver of a job in a drain | Follows the drain's deadline within these bounds | handoff timeoutMinMs, handoff lastTimeoutMinMs, handoff timeoutMaxMs
  - Closing a shared store | Leases recover what stays claimed | outbox sharedCloseTimeoutMs
  - The claim on a job that is being rerouted | No handler runs under it | claimer rerouteLeaseMs
  - Asking a worker whether a job is running, once and in all | The request is repeated, and a silent member must not hold jobs up for ever | job-locator timeoutMs, job-locator silenceMaxMs
  - Asking for the permits of a cluster-wide limit | The request is repeated | cluster-permits requestTimeoutMs
  - Counting the permits in use | Must end before that request does | permit-ledger censusTimeoutMs
  - Asking a node for the id of its store | Does not grow with the store | store-finder probeTimeoutMs
  - Looking for a job on its most likely node | The other stores are asked next | jobs firstTimeoutMs
  - Watching a job for its result | The next lookup renews the watch | job-watches timeoutMs, job-watchers watchMs
  - An awaited job that is missing from a shared or a local store | Outlasts a cancellation, or the restart of its node | job-waiters missingMaxMs
  - Asking workers for their status or methods | They reply from memory | job-inspector quickTimeoutMs, job-inspector methodsTimeoutMs, worker-status timeoutMs
  - Confirming a pause or a stop | The caller learns which nodes did not confirm | queue-control confirmTimeoutMs
  - The claim on a due stored schedule | Another node then enqueues the tick | ticker claimMs
store:
  - A PostgreSQL migration | You can run `postgres/schema.sql` yourself instead | postgres-migrations migrationTimeoutMs
  - Statements of set-up functions and of the CLI's search for a store | They run outside a node, and can be repeated | postgres-source setUpTimeoutMs, postgres-survey timeoutMs
  - Waiting for a connection of your pool | The spare connection is opened next | pool-access fullPoolWaitMs, pool-access connectWaitMs
  - Opening the spare connection | It starts over, which finds a new primary | pool-access spareConnectTimeoutMs
  - An idle spare connection | It counts against your role's connection limit | pool-access spareIdleMs
  - Testing a connection that may be dead | The statement is `SELECT 1`, and the next idle connection is tried | pool-access pingTimeoutMs
  - Statements in flight at `close` | A silent database must not block a shutdown | postgres-connection closeTimeoutMs
discovery:
  - Age up to which a row in the table of nodes shows a running process, and at which it is deleted | All nodes must agree on it | registry-records freshMs, registry-records expiryMs
membership:
  - Refused connections, an unrenewed row or silence, until a failed process counts as gone | All nodes should reach the same verdict | departures refusingMs, registry-witness unrenewedMs, departures silentMs
  - A client's request for the member list | Another member is asked next | member-list timeoutMs
  - A client's wait for a member at start-up | It then starts, and keeps looking | client-membership startMsMax
  - A port probe of a diagnosis | Affects no traffic; other probes use `tcpProbeTimeoutMs` | tcp-port timeoutMs
quorum:
  - Concluding an atomic broadcast | Margins around the call's `deadlineMs` | atomic-participant graceMs, atomic-coordinator concludeMs, decisions openMarginMs
security:
  - Reporting a ban | No caller waits for it | bans reportTimeoutMs
  - Reconnecting with a new certificate before exclusion | Bounds how long a rejected member stays | exclusions graceMs, exclusions unconfirmedGraceMs
  - Fetching the endorsement of a gossip key | Must end before a rotation step times out by default | key-exchange endorsementDeadline
transport:
  - A dial's hold on its concurrency slot | The dial itself continues | shared-dials overdueAfterMs
  - An idle connection that was never needed | It is dialed again on demand | pool-maintenance spareIdleMs
transport-quic:
  - A probe for the packet size, at least | Grows with the round-trip time | path-probes timeoutMsMin
topology:
  - A relayed ping, at least | A larger `probeTimeoutMs` applies | relays relayedProbeMs
kernel:
  - Reading the token for Vault from its source | A backstop within the timeout for reading the secret itself | read-secret timeoutMs
  - Asking `ps` when a process started | The start time then counts as unknown | process-start-time psTimeoutMs
adapters:
  - Extra time for the owner of a rate limit | It is added to your `timeoutMs` | batcher handoverMs, batcher overdueMs
  - Resetting rate limits on a member, and pinging it | The member replies from memory | cluster-counters resetTimeoutMs, cluster-counters pingTimeoutMs, reset-notices noticeTimeoutMs
admin:
  - Receiving the headers and the body of an admin request | Protects the port from slow clients | http-server headersTimeoutMs, read-body timeoutMs
  - Your login check of a mounted dashboard | A check that hangs must not keep requests open | application-login timeoutMs
  - A browser's sign-in | Limits the use of a stolen cookie | access signedInMs
  - An admin request to another node | Must end before the CLI times out, so that the error names the node | cluster-locks timeoutMs, admin-service requestTimeoutMs, cluster-canary requestTimeoutMs, job-data timeoutMs, job-redaction timeoutMs, member-keys requestTimeoutMs, paused-queues timeoutMs, tunnel-client startTimeoutMs, cluster-dead-letters requestTimeoutMs, admin-service undrainTimeoutMs
  - A poll through the admin tunnel, and the extra wait for its reply | The member replies when the poll ends, even without data | tunnel-protocol pollMs, tunnel-client timeoutMs
  - A tunnelled response that its client has stopped reading | Frees it after the client has ended | tunnel-server abandonedMs
  - A poll or lookup of the dashboard | One slow node or store must not hold up the page | job-routes overviewTimeoutMs, job-redaction lookupsTimeoutMs, cluster-watch responseTimeoutMs, cluster-tap responseTimeoutMs, schedule-report lookupTimeoutMs, peer-starter firstWaitMs, sign-outs patienceMs
  - Copying history and sign-outs to a peer | The exchange is repeated | history-replicator pushTimeoutMs, sign-outs exchangeTimeoutMs
  - The same at shutdown | A silent peer must not delay it | history-replicator handoffTimeoutMs, sign-outs handOffTimeoutMs
  - A ping between nodes of `openAdmin` | Affects only the status that is shown | static-members pingTimeoutMs
nodosum:
  - Waiting for admission as a voter at start-up | The node then starts unready and keeps waiting | start-node voteWaitMs
  - Keep-alive and idle timeout of a relayed connection | A backstop, because the pool's own pings detect a dead one | system-network relayedTimes
  - Forwarding by a draining relay | Sessions resume over another route | drain relayHandoffMs
  - The last starts and handoffs of jobs in a drain | Parts of the drain's deadline | drain lastStartsMs, drain lastHandoffMs
  - Closing an idle HTTP connection, a WebSocket or an event stream in a drain | The client reconnects either way | close-server idleMs, long-lived-connections closeTimeoutMs
  - The steps of a diagnosis | Affects no traffic | udp-ping waitMs, peer-question attemptMs, examine-peer connectTimeoutMs, examine-peer answerTimeoutMs, diagnose-node lookupTimeoutMs
