import { packageBuild } from '../../tools/build/src/package-build.ts'

export default packageBuild({
  entry: {
    index: 'src/index.ts',
    options: 'src/options.ts',
    internal: 'src/internal.ts',
    schedules: 'src/schedules/index.ts',
  },
})
