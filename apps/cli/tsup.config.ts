import { programBuild } from '../../tools/build/src/package-build.ts'

const command = programBuild({
  entry: {
    main: 'src/main.ts',
    preload: 'src/preload.ts',
    'dev-postgres': 'src/dev/postgres-host.ts',
    'dev-preload': 'src/dev/preload.ts',
    'load-test-shop': 'src/load-test/shop/worker.ts',
    'load-test-worker': 'src/load-test/worker.ts',
  },
})

const shop = '../bazaar'
const demo = programBuild({
  entry: {
    shop: `${shop}/src/shop.ts`,
    process: `${shop}/src/process.ts`,
    account: `${shop}/src/account.ts`,
  },
})

export default [command, { ...demo, outDir: 'demo/program' }]
