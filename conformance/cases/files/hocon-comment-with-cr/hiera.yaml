version: 5
hierarchy:
  - {name: Common, path: common.conf, data_hash: hocon_data}
