# The threat model: attacks, their mitigations, and the test files that attempt them.
# `npm run chaos -- attacks` runs the tests. `npm run reference` writes threats.md.

- attacker: An outsider who can reach the ports
  threats:
    - attack: join the cluster or call its nodes
      mitigation: Both ends of every connection need a certificate from the cluster's CA. Gossip needs a gossip key.
      tests:
        - packages/nodosum/test/create-node.test.ts
        - packages/transport-quic/test/conformance.test.ts
        - packages/transport-h2/test/conformance.test.ts
        - packages/transport-h2/test/driver/authentication.test.ts
    - attack: resume a node's TLS session without a certificate
      mitigation: Session resumption is disabled.
      tests:
        - packages/transport-quic/test/driver/resumption.test.ts
        - packages/transport-h2/test/driver/authentication.test.ts
    - attack: discover the UDP port, or use it for amplification
      mitigation: The port does not respond to senders without a gossip key.
      tests:
        - packages/transport-quic/test/driver/silent-port.test.ts
    - attack: the same, where `@nodosum/transport-quic` is used alone, without gossip keys
      mitigation: The port responds with a Retry packet, which is smaller than the request, and keeps no state.
      tests:
        - chaos/test/flood.test.ts
        - packages/transport-quic/test/adapters/retry-tokens.test.ts
    - attack: exhaust memory or CPU with packets
      mitigation: A packet that fails authentication is dropped before any state is allocated.
      tests:
        - chaos/test/flood.test.ts
        - packages/membership/test/driver/refused-packets.test.ts
    - attack: exhaust the TCP port's connection slots with idle or garbage connections
      mitigation: Pending handshakes are limited, in total and per source, and time out. Members continue over UDP and existing connections.
      residualRisk: Any client gets a response to a TLS handshake. Allow only your nodes to reach the port.
      tests:
        - chaos/test/strangers.test.ts
        - packages/transport-h2/test/driver/limits.test.ts
    - attack: crash a decoder with malformed input
      mitigation: Every decoder has limits and is fuzzed with random and mutated input.
      tests:
        - chaos/test/fuzz/fuzz.test.ts
        - packages/security/test/core/certificate-fields.test.ts
        - packages/security/test/pki/peer-verifier-hostile.test.ts

- attacker: An attacker on the network path between two nodes
  threats:
    - attack: read or modify traffic
      mitigation: TLS 1.3 and encrypted, authenticated gossip. No option disables them.
      tests:
        - packages/security/test/gossip-keys/packet-seal.test.ts
        - tests/security/refused-packets.test.ts
    - attack: replay recorded packets
      mitigation: Each packet is accepted once, and by one process only.
      tests:
        - packages/security/test/gossip-keys/packet-seal.test.ts
        - packages/transport-quic/test/driver/silent-port.test.ts
        - tests/security/refused-packets.test.ts
    - attack: impersonate the node that was dialed
      mitigation: The certificate must name the dialed node.
      tests:
        - packages/transport-quic/test/conformance.test.ts
        - packages/transport-h2/test/conformance.test.ts
        - packages/streams/test/driver/resuming.test.ts
    - attack: forge packets so that a connection seems alive or closed
      mitigation: Packets that fail to decrypt are ignored.
      residualRisk: An attacker who can observe a connection and spoof its addresses costs the receiver the decryption time.
      tests:
        - packages/transport-quic/test/driver/forged-packets.test.ts

- attacker: An attacker with the gossip key but no certificate
  threats:
    - attack: join the membership view
      mitigation: A node without a trusted certificate is rejected and removed from the view.
      residualRisk: Gossip does not prove its sender. With the key, an attacker can read it, invent members, spread false updates until the members refute them, and make a node close by claiming that a newer process has its id. Protect it like the certificates, and rotate it when a person who had it leaves.
      tests:
        - tests/security/foreign-nodes.test.ts
    - attack: exhaust memory during a QUIC handshake
      mitigation: The concurrency, rate and duration of handshakes are limited.
      residualRisk: "The engine, quiche 0.18 as shipped by @matrixai/quic, dates from 2023 and lacks later fixes: one handshake can use unbounded memory, and a member can make it use a lot of time. Every node listens on QUIC where the engine is installed, regardless of `transport`. To avoid it, install with `--omit=optional`."
      tests:
        - packages/transport-quic/test/driver/connecting.test.ts
    - attack: keep using a key after rotation
      mitigation: Packets sealed with a removed key are rejected.
      tests:
        - tests/security/refused-packets.test.ts
        - tests/security/gossip-keys.test.ts

- attacker: An attacker who targets the cluster secret
  threats:
    - attack: guess the secret
      mitigation: A [secret](production/secret.md) must be as long as 32 random bytes. Obvious words and patterns are rejected.
      residualRisk: One recorded packet or TLS handshake allows offline guessing, and no check can prove randomness. Always generate the secret.
      tests:
        - packages/security/test/secrets/cluster-secret.test.ts
    - attack: use a stolen secret to join, or to impersonate a node
      mitigation: None. Access rules, revocations and admin client lists that rely on names are rejected, so that they do not suggest otherwise.
      residualRisk: Any holder can take any node's name, call and administer every node, read its stored jobs even with `payloadKeys`, intercept new connections, and read recorded gossip. Mitigations on this page that identify a member do not stop a holder, and `access.cli` stops only the CLI. Use your own certificates if nodes must not trust each other fully.
      tests:
        - tests/security/shared-secret.test.ts
    - attack: keep access after the secret is rotated
      mitigation: A node trusts only the CAs and gossip keys of its configured secrets. It takes no key from a peer or from its disk, and sends none.
      residualRisk: The old secret works until the last process that lists it has stopped.
      tests:
        - packages/security/test/secrets/cluster-secret.test.ts
        - tests/security/shared-secret.test.ts

- attacker: A malicious or faulty member
  threats:
    - attack: call an application without permission
      mitigation: The receiver checks the [access rules](production/access.md) against the caller's certificate.
      residualRisk: Without rules, every member may call every application.
      tests:
        - tests/security/access.test.ts
    - attack: evade the access rules by calling through a hub
      mitigation: The receiver checks the sender that the hub names, and not the hub.
      tests:
        - tests/hubs/routing.test.ts
    - attack: implement an application to receive its calls, jobs or state
      mitigation: Callers give work only to the nodes that [`servedBy`](production/access.md#who-may-serve) names, and report the others.
      residualRisk: Without `servedBy`, every member may serve. A member that announces state per key can delay the moves of its keys, or have the entries discarded, but gets none.
      tests:
        - tests/security/served-by.test.ts
        - tests/security/access.test.ts
    - attack: read or change the jobs and dead letters of another application, through its own API, admin port or the CLI
      mitigation: It needs the right to send the job, or a rule for `nodosum.admin` that names it. A node that is asked for jobs, dead letters or tapped payloads checks the certificate of the node that asks.
      residualRisk: Database credentials are full authority. On PostgreSQL each process checks its own right, so one with other rules, a job client or plain SQL can read, claim and change every job. Without a rule for `nodosum.admin`, every member may read counts and statistics, drain other nodes and run their custom actions.
      tests:
        - tests/security/closed-jobs.test.ts
        - docs/test/access-rules.test.ts
    - attack: destroy a permitted job by replacing it from a job client that the rules deny
      mitigation: None for a job client, which knows no rules and writes to the database itself. A denied node is refused before it replaces anything.
      residualRisk: With `replace`, a denied job client deletes the waiting job of the same id, and its own job is then dead-lettered, so neither runs. It can also cancel jobs and overwrite stored schedules. Give database credentials only to processes that may change every job.
      tests:
        - tests/jobs/queue-control.test.ts
    - attack: impersonate another node
      mitigation: Identities come from certificates, never from a node's own claims.
      residualRisk: Replicas that share a certificate (`identity.match` is `cluster`) can impersonate each other. A [hub](#a-member-that-acts-as-a-hub) can impersonate any node.
      tests:
        - packages/security/test/pki/peer-verifier.test.ts
        - packages/transport-h2/test/driver/authentication.test.ts
    - attack: remove other members, change voters or gossip keys, or use locks without permission
      mitigation: The affected node checks the [access rules](production/access.md) against the certificate of the node that asks.
      residualRisk: A member has the gossip key, with the risks above. What is kept in PostgreSQL is open to every holder of the database password. Voters are trusted, and [further limits](reference/security.md#limits) apply.
      tests:
        - tests/membership/member-removal.test.ts
        - tests/security/control-access.test.ts
    - attack: keep acting after it is revoked by id, URI, serial number or CRL, has expired, or its CA or its entry in `access.join` is dropped
      mitigation: It [loses](reference/security.md#when-a-node-loses-its-standing) open and new connections, relays, gossip, key updates, votes and the admin port.
      residualRisk: It keeps the gossip key, admin tokens and the database password [until you change them](production/recovery.md#stolen-keys). With that password it can use jobs and locks in PostgreSQL; on voters, its locks end with their leases. `access.join` does not govern the admin port. While a CRL's server is down, nodes miss newer revocations; with `crlRequired` set to false, a node also starts with no saved CRL, and accepts the certificates on it.
      tests:
        - tests/security/revocation-gaps.test.ts
        - packages/security/test/revocation/revocations.test.ts
        - tests/security/withdrawn-trust.test.ts
        - docs/test/recovery.test.ts
        - tests/security/revocation.test.ts
    - attack: exhaust memory or CPU, or pollute prototypes, with payloads
      mitigation: Limits are checked before memory is allocated. Keys such as `__proto__` are rejected.
      tests:
        - packages/kernel/test/adapters/codec/hostile-payloads.test.ts
    - attack: exceed the stream limit or violate the protocol
      mitigation: The member loses those streams or its connection. Other members are unaffected.
      tests:
        - packages/streams/test/driver/lane-limits.test.ts
        - packages/transport-h2/test/driver/hostile.test.ts
    - attack: repeat any of these attacks
      mitigation: The member is temporarily [banned](reference/security.md#automatic-bans).
      residualRisk: Replicas that share a certificate are never banned.
      tests:
        - tests/security/bans.test.ts
    - attack: starve other callers by flooding or by never reading
      mitigation: Quotas per node and application. A stalled reader blocks only its own lane.
      tests:
        - packages/messaging/test/policy/quotas.test.ts
        - chaos/test/stopped-reader.test.ts

- attacker: A member that acts as a relay
  threats:
    - attack: read or modify relayed traffic, or impersonate an endpoint
      mitigation: TLS runs end to end through the relay, also in a cluster with hubs.
      tests:
        - packages/transport-h2/test/conformance-over-streams.test.ts
        - tests/security/access.test.ts

- attacker: A member that acts as a hub
  threats:
    - attack: read or modify forwarded traffic, or impersonate a sender
      mitigation: None. Hubs are off by default, and `hubs` is rejected together with `identity`, so they run only among members that can already take each other's names.
      residualRisk: A hub [sees the payloads that it forwards, and vouches for their sender](reference/security.md#hubs). The hub checks the sender's certificate, and the receiver does not. In a custom stack, `openHubs` does not reject certificates from your own CA.
      tests:
        - tests/hubs/routing.test.ts

- attacker: An attacker who can reach the admin port
  threats:
    - attack: read or change state without permission
      mitigation: Tokens or certificates, scoped to reading, payloads, managing jobs or operating. Without them the port listens on loopback only, and outside development serves only the probes and metrics. A client certificate is verified again on every request.
      residualRisk: A port without tokens shows its metrics, with node and application names, to whoever a local proxy lets in. Readers see correlation ids. A token is valid until it is replaced and the node restarts. Until it expires, a copy of a signed-out cookie works on a node that was cut off during the sign-out, until it reaches one that was not. A stop of all nodes revives it only if one restarts with an earlier release, or with a clock that shows a time before the sign-in.
      tests:
        - packages/admin/test/sign-out.test.ts
        - tests/jobs/jobs-scope.test.ts
        - packages/admin/test/http-api.test.ts
        - tests/admin/admin.test.ts
    - attack: send requests from another site through an operator's browser
      mitigation: The port accepts only its own host names and rejects other origins. Under an application's login, links and images of other sites cannot start an action either.
      residualRisk: Over plain HTTP, a sibling subdomain can forge a request if the application also allows it CORS with credentials. Scripts of the application share the origin of a mounted dashboard.
      tests:
        - tests/admin/mount/browser.test.ts
        - packages/admin/test/application-login.test.ts
        - packages/admin/test/http-api.test.ts
    - attack: overload the port
      mitigation: Concurrent calls, sizes and durations are limited.
      tests:
        - packages/admin/test/http-api.test.ts

- attacker: An attacker with access to logs, dumps or disks
  threats:
    - attack: find keys, tokens or payloads
      mitigation: They [do not appear](production/privacy.md) in logs, metrics, traces, health, support bundles, other callers' errors or responses to the `read` scope. Files are private to one user.
      residualRisk: "Your own error messages and lock names are among [the exceptions](production/privacy.md#exceptions), each of which has a reason. The `development` profile is for one user on one machine: read access to its directory is enough to join. It refuses to start under `NODE_ENV=production` or with `NODOSUM_SECRET`, but recognizes no other sign of production."
      tests:
        - tests/security/privacy/canary.test.ts
        - tests/security/privacy/misplaced-secrets.test.ts
        - apps/cli/test/misplaced-secrets.test.ts
        - tests/security/secrets.test.ts
        - tests/admin/admin.test.ts
        - packages/security/test/secrets/development-authority.test.ts
    - attack: tamper with the audit log
      mitigation: Each line of the [audit log](production/access.md#audit-log) is hash-chained to the lines before it.
      residualRisk: Without a key, write access to the file is enough to forge a new log. Store the hash of a line elsewhere.
      tests:
        - packages/security/test/audit/verify-audit.test.ts
        - packages/security/test/audit/audit-log.test.ts
