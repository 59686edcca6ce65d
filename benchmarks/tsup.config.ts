import { defineConfig } from 'tsup'

export default defineConfig({
  entry: ['src/cluster-process.ts', 'src/start-process.ts'],
  format: ['esm'],
  clean: true,
  target: 'node26',
  platform: 'node',
})
