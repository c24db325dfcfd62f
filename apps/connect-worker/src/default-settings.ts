export const defaultConverters = {
  'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
}

/** Default settings for a distributed worker, which work on a cluster of any size. */
export const defaultGroup = {
  'group.id': 'connect-cluster',
  'config.storage.topic': 'connect-configs',
  'config.storage.replication.factor': '-1',
  'offset.storage.topic': 'connect-offsets',
  'offset.storage.replication.factor': '-1',
  'offset.storage.partitions': '1',
  'status.storage.topic': 'connect-status',
  'status.storage.replication.factor': '-1',
  'status.storage.partitions': '1',
  'offset.flush.interval.ms': '10000',
}
