packages:
  - packages/*
  - apps/*
  - tools/*
  - benchmarks
  - chaos
  - docs
  - tests
allowBuilds:
  node: true
  esbuild: true
  pnpm: true
  cbor-extract: false
pmOnFail: ignore
nodeVersion: 24.21.0
