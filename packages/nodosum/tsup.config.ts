import { packageBuild } from '../../tools/build/src/package-build.ts'

export default packageBuild({
  entry: {
    index: 'src/index.ts',
    internal: 'src/internal.ts',
    main: 'src/main.ts',
    state: 'src/state/index.ts',
    postgres: 'src/postgres.ts',
    diagnosis: 'src/diagnosis.ts',
    testing: 'src/testing/index.ts',
  },
  optional: ['@nodosum/transport-quic'],
})
