# Each shell command in a Markdown code block needs an entry: the test file that runs it, or the reason why none does.
# `…` matches any words. `npm run check` reports missing entries. `npm install` commands on pages with programs need none.

- test: docs/test/commands.test.ts
  group: checkout
  commands:
    - npm run simulate -- --list
    - npm run simulate -- --scenario crash --nodes 100 --seed 7
    - npm run simulate -- --scenario tags --print
    - npm run chaos -- --help
    - npm run bench -- --help
    - npm run fault-proxy -- udp --help

- test: docs/test/commands.test.ts
  group: cluster
  commands:
    - npx nodosum capacity …
    - npx nodosum keys generate > gossip.key
    - npx nodosum drain shop-3
    - npx nodosum members
    - npx nodosum audit show …
    - npx nodosum audit verify …

- test: apps/cli/test/load-test.test.ts
  commands: [npx nodosum load-test --seed …]

- test: apps/cli/test/load-test-postgres.test.ts
  commands: [npx nodosum load-test --postgres …]

- test: docs/test/recovery.test.ts
  commands:
    - npx nodosum backup …
    - mkdir -p data/shop-1
    - cp shop-1.messages.db data/shop-1/messages.db
    - npx nodosum check
    - npx nodosum dead-letters list
    - echo '{ …
    - npx nodosum keys rotate --force …
- test: apps/dashboard/test/build-page.test.ts
  commands: [node bootstrap.mjs node apps/dashboard/src/build-page.ts]
- test: docs/test/tutorial.test.ts
  commands:
    - npx nodosum dev --postgres -n … app.mts
    - curl localhost:3000/acme/…
- test: docs/test/guides.test.ts
  commands: [npm install express express-session …, npm install keyv …]
- test: docs/test/job-recipes.test.ts
  commands:
    - npx nodosum dev --postgres -n 1 main.mts
    - npx nodosum dev --postgres -n 1 --with worker.mts web.mts
    - curl -X POST localhost:3000/orders/tea
- test: docs/test/canary.test.ts
  commands: [node canary.mjs …]
- test: apps/cli/test/canary.test.ts
  commands: [npx nodosum canary …, npx nodosum undrain …]
- test: apps/cli/test/jobs.test.ts
  commands: [npx nodosum jobs, npx nodosum jobs list …, npx nodosum jobs reschedule …]
- test: apps/cli/test/job-families.test.ts
  commands: [npx nodosum jobs event …]
- test: apps/cli/test/doctor.test.ts
  commands: [npx nodosum doctor app.ts]
- test: apps/cli/test/config.test.ts
  commands: [npx nodosum doctor -- npm start]
- test: apps/storefront/test/dev.test.ts
  commands: [npm run storefront]
- test: apps/bazaar/test/story.test.ts
  commands: [npm start, npm start -- --once]
- test: tools/release/src/cases/single-layers.ts
  commands: [node /path/to/clone/bootstrap.mjs pnpm --filter-prod=…]

# `npm run test:release` runs these against the published packages.
- test: tools/release/src/cases/command.ts
  commands: [npx nodosum dev -n 3 app.mts]
- test: tools/release/src/cases/first-steps.ts
  commands:
    - npm install express pg
    - npm install --save-dev @electric-sql/pglite typescript @types/express @types/node @types/pg
    - npx tsc --strict …
- test: tools/release/src/cases/pages.ts
  commands: [export NODOSUM_PROFILE=development]
- test: tools/release/src/cases/nestjs.ts
  commands: [npm install pg @types/pg class-validator …]
- test: tools/release/src/cases/all-in-one.ts
  commands: [npm run pack:all-in-one]
- test: tools/release/src/cases/npm-versions.ts
  commands: [npm install --allow-git=root nodosum@git+file:///path/to/clone zod]
- test: tools/release/src/cases/emulated.ts
  commands: [npm install ./nodosum-0.0.0.tgz zod]
- test: tools/release/src/cases/facade.ts
  commands:
    - npx nodosum cert …
    - npx nodosum keys generate > certs/gossip.key
    - chmod 600 certs/gossip.key
    - node shop.mts …
    - mkdir certs
    - openssl req …
    - for node in shop-1 shop-2 shop-3; do…
    - node -p "require('nodosum').generateGossipKey()" > certs/gossip.key

- reason: The release rehearsal starts these servers on a free port; see tools/release/src/servers.ts.
  commands: [nats-server, redis-server]
- reason: docs/test/guides.test.ts starts the same program and sends the same requests, without these tools.
  commands:
    - curl -X POST http://127.0.0.1:3000/orders/tea
- reason: The CI tier builds the same packages before tools/release/src/packed-install.ts packs them.
  commands: [npm run build]
- reason: They run the tests.
  commands: [npm test, npm test -- chaos/test]
- reason: They take minutes. Tests run short versions, and docs/test/commands.test.ts checks their arguments.
  commands:
    - npm run chaos …
    - npm run bench …
    - npm run simulate …
    - npm run vitest …
    - npm run fault-proxy …
- reason: They need a Kubernetes cluster. docs/test/kubernetes.test.ts checks the manifests, and starts what their pods start.
  commands: [kubectl …]
- reason: They change the machine. docs/test/deploy.test.ts checks the unit.
  commands:
    - useradd …
    - chown …
    - cp shop.service /etc/systemd/system/
    - systemctl …
    - echo net.core.rmem_max=4194304 > /etc/sysctl.d/60-nodosum.conf
    - sysctl --system
- reason: It only reads a Linux counter.
  commands: [nstat -az UdpRcvbufErrors]
- reason: It only generates random bytes.
  commands: [openssl rand …]
