# The tests of 6894512 that fail on the current build. docs/contributing/compatibility.md has the rules.

private:
  packages/kernel/test/core/uncaught-error.test.ts: It bundles the kernel's sources.
  packages/observability/test/core/series.test.ts: It searches the sources for the names of tables.
  packages/security/test/adapters/development-start.test.ts: One of its programs imports the private withFileLock.
  packages/transport-quic/test/duties.test.ts: It searches the sources for the titles of tests.
  packages/nodosum/test/tables.test.ts: It searches the sources for the names of tables.

differences:
  - reason: b3def7df already differs
    what: A broadcast queues its copy for a receiver without buffer space or a session, instead of refusing it.
    failures:
      - packages/messaging/test/driver/contexts.test.ts:125 > a broadcast > waits for nobody’s room, also with a confirmation
      - "packages/messaging/test/driver/outcomes.test.ts:231 > broadcast > waits for nobody: a full buffer is that node’s outcome"
      - packages/messaging/test/driver/reasons.test.ts:62 > why there is no session travels along > with broadcast

  - reason: b3def7df already differs
    what: An oversized broadcast rejects, instead of resolving with a refusal for each receiver.
    failures:
      - packages/messaging/test/driver/contexts.test.ts:87 > headers > count against the size of a message

  - reason: b3def7df already differs
    what: Bytes arrive as a Buffer, which is a Uint8Array.
    failures:
      - packages/messaging/test/adapters/cbor-payload.test.ts:88 > payloads > of bytes pass untouched
      - packages/messaging/test/driver/sending.test.ts:44 > send > tells the handler who sent what
      - packages/messaging/test/driver/stored-messages.test.ts:80 > a message that is delivered at least once > arrives as it was sent, although its caller uses the bytes again

  - reason: b3def7df already differs
    what: A job that waits for a worker is not attempted, so stored.failed does not grow.
    failures:
      - packages/messaging/test/driver/stored-messages.test.ts:45 > a message that is delivered at least once > is kept while nobody runs the application, and handled with the id that send gave
      - packages/messaging/test/driver/stored-messages.test.ts:45 > a node that leaves > gives the messages that wait to another one, which delivers them by the same ids

  - reason: b3def7df already differs
    what: A job that is still running is not sent again after its session has ended.
    failures:
      - packages/messaging/test/driver/stored-messages.test.ts:45 > a message that is delivered at least once > runs its handler once, although the session ends before the sender hears of it

  - reason: b3def7df already differs
    what: A CA certificate degrades health 30 days before it expires, instead of 14.
    failures:
      - packages/nodosum/test/probes.test.ts:118 > a certificate of ten years is judged by the share that is left

  - reason: b3def7df already differs
    what: In the development profile, locks work without voters.
    failures:
      - packages/nodosum/test/locks.test.ts:198 > a node without voters > says what locks need

  - reason: b3def7df already differs
    what: The default rates of dials and accepted connections are lower.
    failures:
      - packages/transport/test/options.test.ts:18 > pool options > have the defaults that the README names

  - reason: b3def7df already differs
    what: A repeated "keys rotate --out" exits with 1, because it has rotated nothing.
    failures:
      - apps/cli/test/keys.test.ts:64 > goes on with the key in the file after a failure

  - reason: corrected result
    what: Voters that all start with empty disks wait one lease before their first lock, which a former holder may still have.
    failures:
      - packages/quorum/test/locks.test.ts:102 > goes from caller to caller of one node without a crowd at the voters

  - reason: corrected result
    what: Closing a node does not pass on a lock whose holder is still working. The lock passes at its release or expiry.
    failures:
      - packages/nodosum/test/locks.test.ts:66 > nodes with voters > give a lock back when they close

  - reason: corrected result
    what: The CLI reports a Consul token with a space as invalid. No node could start with it.
    failures:
      - apps/cli/test/config.test.ts:14 > shows what a program sets, and who has set it, and starts no node
      - apps/cli/test/config.test.ts:32 > also runs a command that starts the program
      - apps/cli/test/doctor.test.ts:12 > tries what a program would do, and ends with the cause and the remedy

  - reason: added field
    what: There are more request statuses, health checks, pool counters and admin routes.
    failures:
      - packages/nodosum/test/admin.test.ts:207 > shows no secret and no payload anywhere
      - packages/nodosum/test/cluster.test.ts:143 > three nodes > are healthy, and say which member does not answer
      - packages/nodosum/test/metrics-text.test.ts:97 > the metrics of a node > say how its requests ended and how long they took
      - packages/transport/test/driver/pool-random.test.ts:179 > whatever happens in whatever order > keeps every cap, dials no peer twice at once, and answers every caller once

  - reason: wording
    what: While the tests of this file wait for their former texts, a request of its set-up times out.
    failures:
      - apps/cli/test/details.test.ts > an unhandled error
      - apps/cli/test/details.test.ts > the set-up of the file

  - reason: wording
    what: The texts of errors, logs, health checks, the CLI and the dashboard were rewritten.
    failures:
      - apps/bazaar/test/dashboard.test.ts:34 > says within 15 s who died and that nothing was lost, and drains another one
      - apps/cli/test/audit.test.ts:40 > says whether an audit log is whole, and shows it
      - apps/cli/test/call.test.ts:74 > says what is wrong with stock/reserve {sku:7}
      - apps/cli/test/call.test.ts:74 > says what is wrong with stock/resreve {}
      - apps/cli/test/call.test.ts:74 > says what is wrong with stocks/reserve {}
      - apps/cli/test/cert.test.ts:54 > replaces no file unless it is told to
      - apps/cli/test/cert.test.ts:64 > says what a certificate is for, and why nodes refuse it
      - "apps/cli/test/config.test.ts:45 > says why there are no options: broken"
      - "apps/cli/test/config.test.ts:45 > says why there are no options: idle"
      - "apps/cli/test/config.test.ts:45 > says why there are no options: none"
      - apps/cli/test/config.test.ts:56 > names every mistake of a file and of the variables at once
      - apps/cli/test/config.test.ts:65 > variables alone are enough
      - apps/cli/test/dead-letters.test.ts:40 > lists what could not be delivered, and shows one with what is inside
      - apps/cli/test/dead-letters.test.ts:51 > exports them as lines of JSON, for their owner alone
      - apps/cli/test/dead-letters.test.ts:76 > replays and purges those that somebody names, and says how many before
      - apps/cli/test/details.test.ts:32 > streams by application, without those of the nodes themselves
      - apps/cli/test/details.test.ts:32 > which request has no reply, where it is, and for how long
      - apps/cli/test/details.test.ts:32 > who decides on locks, and from now on another one
      - apps/cli/test/details.test.ts:32 > who has a lock
      - apps/cli/test/details.test.ts:80 > a node that does not exist is a mistake of the caller
      - apps/cli/test/dev.test.ts:102 > three copies of a program are a cluster, and it gets over every fault
      - apps/cli/test/dev.test.ts:145 > a runner starts the copies; they drain and end with the command
      - apps/cli/test/dev.test.ts:166 > ends when all copies have, if nobody could start them again
      - apps/cli/test/doctor.test.ts:38 > asks a running node to look from its side
      - apps/cli/test/keys.test.ts:41 > replaces the key everywhere, keeps it for its owner, and shows it to nobody else
      - apps/cli/test/keys.test.ts:73 > asks where the key goes, and takes no file that has something else
      - apps/cli/test/members.test.ts:22 > says who does not answer, and ends with the code for that
      - apps/cli/test/tap.test.ts:26 > shows what an application sends and handles, on all nodes
      - apps/cli/test/tap.test.ts:58 > shows payloads of one node if told
      - packages/discovery/test/adapters/dns-discovery.test.ts:103 > DNS, asked of dnsmasq > that lists 10,000 addresses is refused, and with a higher limit cut
      - packages/discovery/test/adapters/dns-discovery.test.ts:90 > DNS, asked of dnsmasq > is asked at each look while it knows nobody, and says why
      - packages/discovery/test/adapters/file-discovery.test.ts:105 > a file of addresses > with a wrong line has the others, and says which is wrong
      - packages/discovery/test/adapters/file-discovery.test.ts:123 > a file of addresses > that is JSON of another form says so
      - packages/discovery/test/adapters/file-discovery.test.ts:123 > a file of addresses > that is broken JSON says so
      - packages/discovery/test/adapters/file-discovery.test.ts:145 > a file of addresses > may have any number of lines, of which only the limit is used
      - packages/discovery/test/adapters/seeds-discovery.test.ts:145 > a look > ends with what it has when a name does not answer in time
      - packages/discovery/test/adapters/seeds-discovery.test.ts:62 > seeds > that cannot be resolved are told, and do not hide the others
      - packages/discovery/test/adapters/seeds-discovery.test.ts:93 > seeds > give no more addresses than the limit, and tell how many were left out
      - packages/kernel/test/core/error-fields.test.ts:54 > whatever else is thrown, here "out of stock", becomes an error that says so
      - packages/kernel/test/core/error-fields.test.ts:54 > whatever else is thrown, here ["secret"], becomes an error that says so
      - packages/kernel/test/core/error-fields.test.ts:54 > whatever else is thrown, here undefined, becomes an error that says so
      - packages/kernel/test/core/error-fields.test.ts:54 > whatever else is thrown, here {"code":"GONE","data":"secret"}, becomes an error that says so
      - packages/kernel/test/core/error-fields.test.ts:54 > whatever else is thrown, here {}, becomes an error that says so
      - packages/kernel/test/core/names.test.ts:82 > names > says where the value came from, or else what it should have been
      - packages/kernel/test/core/repeated-lines.test.ts:68 > a thousand different lines of one event > become a hundred, and one with the number of the others
      - packages/kernel/test/core/repeated-lines.test.ts:86 > a thousand different lines of one event > are accounted for when the node closes
      - packages/kernel/test/options/call-options.test.ts:67 > options of a call > cannot be [ 1 ]
      - packages/kernel/test/options/define-options.test.ts:78 > parsing options > lists the known keys when none resembles the unknown one
      - packages/kernel/test/options/define-options.test.ts:94 > parsing options > refuses an array in place of the options
      - "packages/kernel/test/options/option-problems.test.ts:88 > problems of less common schemas > are told as well: { empty: { a: 1 } }"
      - "packages/kernel/test/options/option-problems.test.ts:88 > problems of less common schemas > are told as well: { few: [ 'a', 'b' ] }"
      - "packages/kernel/test/options/option-problems.test.ts:88 > problems of less common schemas > are told as well: { many: [ 'a' ] }"
      - packages/membership/test/adapters/snapshot-file.test.ts:55 > the file of the snapshot > is put aside wherever it was cut, and says so
      - packages/messaging/test/adapters/cbor-payload.test.ts:126 > payloads > that are hostile are refused before they are built
      - packages/messaging/test/adapters/plain-data.test.ts:142 > the sender refuses, with the path and what to do, > a boxed string
      - packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > a Blob
      - packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > a boxed number
      - packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > an instance with toJSON
      - packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > an instance, by a copy
      - packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > too deep a nesting
      - packages/messaging/test/contract/calls.test.ts:183 > a request by contract > of a method that the other node does not have is refused
      - packages/messaging/test/contract/calls.test.ts:226 > a request by contract > waits for no schema beyond its time
      - packages/messaging/test/contract/calls.test.ts:244 > a request by contract > takes a schema that throws for one that refuses
      - "packages/messaging/test/contract/calls.test.ts:377 > a call that is wrong > is refused: with a definition"
      - "packages/messaging/test/contract/calls.test.ts:377 > a call that is wrong > is refused: with a method of another kind"
      - "packages/messaging/test/contract/calls.test.ts:377 > a call that is wrong > is refused: with a string"
      - "packages/messaging/test/contract/calls.test.ts:377 > a call that is wrong > is refused: with an empty list of nodes"
      - packages/messaging/test/contract/contract.test.ts:100 > a contract > makes no error that it does not declare
      - packages/messaging/test/contract/contract.test.ts:113 > implement > names every handler that is missing, wrong or too many, at once
      - packages/messaging/test/contract/contract.test.ts:141 > implement > of one contract is taken once by a node
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a bare schema as method is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a code in small letters is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a code of the library's own is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a method called __proto__ is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a method called then, which would make it a promise is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a name that is too long is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with a schema of another version is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with an id of the library's own is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with an unknown part is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with no methods is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with no output is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with no schema is refused
      - packages/messaging/test/contract/contract.test.ts:88 > a contract > with too many errors is refused
      - packages/messaging/test/contract/streams.test.ts:396 > a streaming reply > of a producer that sends more than it was granted ends the session
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > a list of rules"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > a number"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > an empty list"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > an unnamed function"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > another object"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > another rule"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > anyNode"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > no key"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > nothing"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > null"
      - "packages/messaging/test/driver/calls.test.ts:182 > a wrong target is refused at once, with what to do: > ownerOf"
      - "packages/messaging/test/driver/calls.test.ts:196 > a wrong target is refused at once, with what to do: > trySend to [ 'b' ]"
      - "packages/messaging/test/driver/calls.test.ts:196 > a wrong target is refused at once, with what to do: > trySend to { kind: 'any', key: null }"
      - "packages/messaging/test/driver/calls.test.ts:223 > a wrong handler is refused: > a second one for messages"
      - "packages/messaging/test/driver/calls.test.ts:223 > a wrong handler is refused: > a second one for requests"
      - "packages/messaging/test/driver/calls.test.ts:223 > a wrong handler is refused: > nothing"
      - 'packages/messaging/test/driver/contexts.test.ts:72 > headers > are bounded: "text"'
      - packages/messaging/test/driver/idempotency-keys.test.ts:182 > a request with an idempotency key > is refused for a list of nodes
      - "packages/messaging/test/driver/payload-size.test.ts:58 > a payload > that is larger is refused with size, limit and option: a reply"
      - "packages/messaging/test/driver/payload-size.test.ts:58 > a payload > that is larger is refused with size, limit and option: broadcast"
      - "packages/messaging/test/driver/payload-size.test.ts:58 > a payload > that is larger is refused with size, limit and option: request"
      - "packages/messaging/test/driver/payload-size.test.ts:58 > a payload > that is larger is refused with size, limit and option: send"
      - "packages/messaging/test/driver/payload-size.test.ts:58 > a payload > that is larger is refused with size, limit and option: send with a confirmation"
      - packages/messaging/test/driver/quotas.test.ts:155 > configure > refuses null and changes nothing
      - packages/messaging/test/driver/retry-policy.test.ts:123 > a request that is sent again > says so when the retry budget is why a late answer was waited for in vain
      - packages/messaging/test/driver/retry-policy.test.ts:156 > a request that is sent again > ends with its own error when the retry budget is used up, which is counted
      - packages/messaging/test/driver/sending.test.ts:269 > the class of a lane > holds from the first use on
      - packages/messaging/test/driver/sending.test.ts:87 > send > to several nodes fails when one does, and names it
      - packages/messaging/test/driver/stored-messages.test.ts:370 > a guarantee > with {"expiresInMs":5} is refused
      - packages/messaging/test/driver/stored-messages.test.ts:370 > a guarantee > with {"guarantee":"at-least-once","confirm":"handled"} is refused
      - packages/messaging/test/driver/stored-messages.test.ts:370 > a guarantee > with {"guarantee":"at-least-once","deliveriesMax":0} is refused
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"canary":0.05}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"canary":{"tags":{"v":"2"},"percent":5}}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"canary":{"tags":{"v":"2"},"share":0.1,"key":5}}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"canary":{"tags":{"v":"2"},"share":5}}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"canary":{"tags":{"v":"2"}}}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"tags":"east"}'
      - 'packages/messaging/test/driver/targets.test.ts:150 > a wrong rule is refused at once: > {"tags":{"zone":5}}'
      - packages/nodosum/test/admin.test.ts:50 > any node answers for the whole cluster, and lets another one drain
      - packages/nodosum/test/admission.test.ts:94 > a node that a member does not admit > because the check of it throws is outside as well, and the log says so
      - packages/nodosum/test/atomic-broadcasts.test.ts:48 > an atomic broadcast > is handled by nobody when one member cannot store it, and says which
      - packages/nodosum/test/calls.test.ts:92 > a wrong call of a node is refused, with what was meant > and the node goes on
      - packages/nodosum/test/coming-and-going.test.ts:78 > a node that stands still for 10 s again and again > is held back, and both sides say so, why, and until when
      - packages/nodosum/test/compatibility/nodosum.test.ts:448 > members that come and go
      - packages/nodosum/test/create-node.test.ts:176 > createNode rejects > when profile development would ignore an option, and says why
      - packages/nodosum/test/create-node.test.ts:184 > createNode rejects > when join.expect and join.alone contradict each other
      - packages/nodosum/test/create-node.test.ts:194 > createNode rejects > when discovery hangs, and says that it has not answered
      - packages/nodosum/test/create-node.test.ts:208 > createNode rejects > when an option has another form, and shows the form
      - packages/nodosum/test/deaths.test.ts:51 > when a process dies > an idempotent request that it had is sent once more, and no third process dies of it
      - packages/nodosum/test/degraded.test.ts:18 > a node without a store and an admin port refuses only what needs them, and says what it lacks
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:111 > a wrong clock, which other nodes give away
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:129 > a name that still lists dead addresses
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:154 > a founder that has not started
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:167 > a port that another program has
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:81 > nothing is found where nothing is wrong, and the cluster stays as it was
      - packages/nodosum/test/diagnosis/ten-mistakes.test.ts:89 > a wrong gossip key
      - packages/nodosum/test/discovery.test.ts:145 > a node that finds nobody > is told what each of its sources said
      - packages/nodosum/test/discovery.test.ts:207 > a node that finds nobody > of a cluster that others left is degraded, unless it may be alone
      - packages/nodosum/test/locks.test.ts:135 > nodes with voters > refuse where too few of them are, and say so in health
      - packages/nodosum/test/reconfigure.test.ts:130 > node.reconfigure > refuses options that are wrong, and gossip keys with the way that there is
      - packages/nodosum/test/revocation.test.ts:249 > a revoked certificate > is learned from a list of the CA in a file; a forged or an older list changes nothing
      - packages/nodosum/test/secret-sources.test.ts:118 > secrets in Vault > start a node with a token over HTTPS, in a namespace, and can be replaced
      - packages/nodosum/test/secret-sources.test.ts:172 > secrets in Vault > need options that make sense
      - packages/nodosum/test/secret-sources.test.ts:181 > a node without sources has nothing to read again
      - packages/nodosum/test/secret-sources.test.ts:80 > secrets of a node > that cannot be had stop the start, with the reason and without what a command wrote
      - packages/nodosum/test/starting.test.ts:71 > a node that waits for founders > has a health at once, which says who is there and who does not answer
      - packages/nodosum/test/starting.test.ts:89 > a node that waits for founders > says so in the log while it waits, and in the error
      - "packages/nodosum/test/stored-messages.test.ts:94 > nodes that deliver at least once > lose nothing when the thread that writes them ends: it is started again, counted and in health"
      - "packages/nodosum/test/strangers.test.ts:61 > a stranger leaves a trace > with another gossip key: a warning that names it, a counter, and what the joiner is told"
      - "packages/nodosum/test/strangers.test.ts:99 > a stranger leaves a trace > that is heard by the joiner: its JOIN_TIMEOUT says so"
      - packages/nodosum/test/targets.test.ts:109 > an application that leaves requests unanswered > only now and then is named in health and metrics before it has a breaker open
      - packages/nodosum/test/targets.test.ts:74 > an application that leaves requests unanswered > shows in health, metrics and admin port of those who ask, and is asked again
      - "packages/nodosum/test/testing/test-cluster.test.ts:298 > what a test cluster says > of a delivery that does not come: what came instead, and the seed"
      - "packages/nodosum/test/testing/test-cluster.test.ts:308 > what a test cluster says > of views that do not become the same: who sees what"
      - packages/nodosum/test/testing/test-cluster.test.ts:316 > what a test cluster says > of an id that it has not
      - packages/nodosum/test/without-udp.test.ts:91 > where UDP does not pass > any more, connections over QUIC give way to TCP, and whoever was lost comes back
      - packages/nodosum/test/without-udp.test.ts:91 > where UDP does not pass > in one direction only, both ends find it out and nobody dies
      - packages/nodosum/test/without-udp.test.ts:91 > where UDP does not pass > nodes join over TCP and say so; with UDP they go back to it
      - packages/security/test/adapters/audit-log.test.ts:192 > a chain with a key > cannot be made anew without the key
      - packages/security/test/adapters/audit-log.test.ts:74 > the audit log > deletes the oldest files, and says in the chain which lines are gone
      - packages/security/test/adapters/audit-log.test.ts:85 > the audit log > cuts off a line that a crash has torn, and says so
      - packages/security/test/adapters/development-authority.test.ts:122 > the development CA > is refused with the remedy when it belongs to another key
      - packages/security/test/adapters/gossip-key.test.ts:46 > a gossip key > with a space inside is refused, without repeating it
      - packages/security/test/adapters/gossip-key.test.ts:46 > a gossip key > with a wrong character is refused, without repeating it
      - packages/security/test/adapters/gossip-key.test.ts:46 > a gossip key > with unused bits at its end is refused, without repeating it
      - packages/security/test/adapters/issue-certificates.test.ts:64 > an issued certificate > is refused to callers who have no CA for it
      - packages/security/test/adapters/load-identity.test.ts:117 > the key > is refused when it is of another certificate, without being quoted
      - packages/security/test/adapters/load-identity.test.ts:138 > the key > is refused when it is cut
      - packages/security/test/adapters/load-identity.test.ts:55 > the certificate of a CA > is not taken for the one of a node, and is called what it is
      - packages/security/test/adapters/peer-verifier-hostile.test.ts:86 > hostile bytes > are refused when extended, empty, huge or random
      - packages/security/test/adapters/peer-verifier.test.ts:130 > the chain > is refused when the issuer may not sign certificates
      - packages/security/test/adapters/peer-verifier.test.ts:153 > the chain > is refused through an intermediate that is not for TLS
      - packages/security/test/adapters/verify-audit.test.ts:40 > a verified audit log > names a line that is gone, and lines that have changed places
      - packages/security/test/adapters/verify-audit.test.ts:69 > a verified audit log > finds a line that was made anew with the right hash
      - packages/security/test/adapters/verify-audit.test.ts:87 > a verified audit log > takes files in any order, twice, empty or foreign
      - packages/security/test/core/access-rules.test.ts:101 > a list of callers > cannot have https://example.org/web
      - packages/security/test/core/access-rules.test.ts:101 > a list of callers > cannot have spiffe://exam*
      - packages/security/test/core/access-rules.test.ts:101 > a list of callers > cannot have spiffe://example.org
      - packages/security/test/core/access-rules.test.ts:101 > a list of callers > cannot have spiffe://example.org/a//*
      - packages/security/test/core/access-rules.test.ts:101 > a list of callers > cannot have we*b
      - packages/testkit/test/invariant-checks.test.ts:35 > invariants > have names of their own
      - packages/testkit/test/simulated-mesh.test.ts:102 > a simulated connection > of an isolated host ends by silence at both ends
      - "packages/testkit/test/simulated-mesh.test.ts:117 > a simulated connection > of a killed process ends silently: nothing of it runs any more"
      - packages/testkit/test/simulated-mesh.test.ts:216 > a simulated mesh > breaks connections on demand, and both ends hear of it
      - packages/testkit/test/simulated-mesh.test.ts:241 > a simulated mesh > breaks the connections of one host, or between two, and no others
      - packages/testkit/test/simulation.test.ts:266 > a simulation > has a bound of hosts, each with a name of its own
      - packages/topology/test/topology.test.ts:247 > a relay that refuses > does not relay, whatever others believe
      - packages/transport/test/conformance/simulated-transport.test.ts:58 > the suite > leaves out only what a harness declares, and refuses an exception of nothing
  - reason: requested change
    what: A slow idempotent request is hedged on one other node, instead of being cancelled and sent again.
    failures:
      - packages/messaging/test/driver/request-retries.test.ts:104 > a request is tried again > until its time is over, which the error then says with the number of attempts
      - packages/messaging/test/driver/retry-policy.test.ts > a request that is sent again > says which attempt it is, and whether an earlier one may have been handled
      - packages/messaging/test/driver/retry-policy.test.ts > an unhandled error
      - "packages/messaging/test/driver/retry-policy.test.ts:50 > a request that is sent again > and refused in the end is not called refused: an earlier attempt may have been handled"
      - packages/nodosum/test/correlation.test.ts > another attempt has the correlation id of the first
      - packages/nodosum/test/deaths.test.ts:115 > when two processes live and do not answer > an idempotent request is sent to a third one
  - reason: requested change
    what: Payloads accept class instances and values with toJSON, and by default 128 levels and 250,000 values.
    failures:
      - "packages/messaging/test/adapters/plain-data.test.ts:142 > the sender refuses, with the path and what to do, > a URL"
      - "packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > an instance"
      - "packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > an Array subclass"
      - "packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > an Array subclass of another realm"
      - "packages/messaging/test/adapters/plain-data.test.ts:143 > the sender refuses, with the path and what to do, > too many values"
      - packages/messaging/test/adapters/cbor-payload.test.ts:16 > payloads > may be as deep and hold as much as the limits say, and arrive
  - reason: requested change
    what: nearest() shares calls among members whose round trips differ by less than 2 ms.
    failures:
      - packages/messaging/test/driver/targets.test.ts:41 > targets with tags > are the nearest of them
