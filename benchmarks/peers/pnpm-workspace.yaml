# An install of its own: only whoever measures the peers pays for them.
allowBuilds:
  # Their packages bring what they would build.
  bufferutil: false
  cbor-extract: false
  msgpackr-extract: false
  protobufjs: false
