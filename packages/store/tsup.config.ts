import { packageBuild } from '../../tools/build/src/package-build.ts'

export default packageBuild({
  entry: {
    index: 'src/index.ts',
    outbox: 'src/outbox/index.ts',
    internal: 'src/internal.ts',
    conformance: 'src/conformance/index.ts',
    options: 'src/options.ts',
  },
})
