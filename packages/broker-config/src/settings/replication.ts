import { boolean, int32, int64, setting, string } from '@ottla/platform/config'

/** The replica selector that directs consumers to a replica in their own rack (KIP-392). */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** Settings for replication and leader election. */
export const replicationSettings = {
  'default.replication.factor': setting(
    int32().default('1'),
    'read-only',
    'The replication factor of automatically created topics and of topics that are created without one.',
  ),
  'replica.lag.time.max.ms': setting(
    int64().default('30000'),
    'read-only',
    'How long a follower may fail to catch up before it is removed from the ISR.',
    { importance: 'high' },
  ),
  'replica.socket.timeout.ms': setting(
    int32().default('30000'),
    'read-only',
    "How long a follower waits for the leader's response to a fetch.",
    { importance: 'high' },
  ),
  'replica.socket.receive.buffer.bytes': setting(
    int32().default('65536'),
    'read-only',
    'The receive buffer size of follower fetches. Unless it is set explicitly, the operating system tunes it, as with -1.',
    { importance: 'high' },
  ),
  'replica.fetch.max.bytes': setting(
    int32().min(0).default('1048576'),
    'read-only',
    'The approximate number of bytes that a follower fetches per partition. A larger first batch is still returned.',
  ),
  'replica.fetch.wait.max.ms': setting(
    int32().default('500'),
    'read-only',
    "How long the leader may wait for data before responding to a follower's fetch.",
    { importance: 'high' },
  ),
  'replica.fetch.min.bytes': setting(
    int32().default('1'),
    'read-only',
    "The number of bytes that the leader waits for before responding to a follower's fetch.",
    { importance: 'high' },
  ),
  'replica.fetch.response.max.bytes': setting(
    int32().min(0).default('10485760'),
    'read-only',
    "The approximate maximum size of the response to a follower's fetch.",
  ),
  'replica.fetch.backoff.ms': setting(
    int32().min(0).default('1000'),
    'read-only',
    'How long a follower waits before fetching a partition again after an error.',
  ),
  'num.replica.fetchers': setting(
    int32().min(1).default('1'),
    'cluster-wide',
    'The number of connections over which a follower fetches from each leader.',
    { importance: 'high' },
  ),
  'num.replica.alter.log.dirs.threads': setting(
    int32().unset(),
    'read-only',
    'The number of partitions that move between log directories at the same time. If unset, it is the number of log directories.',
    { importance: 'high' },
  ),
  'replica.high.watermark.checkpoint.interval.ms': setting(
    int64().default('5000'),
    'read-only',
    'How often the high watermarks are saved to disk.',
    { importance: 'high' },
  ),
  'replica.selector.class': setting(
    string().unset(),
    'read-only',
    'The selector that chooses the replica from which a consumer fetches. If unset, consumers fetch from the leader.',
    {
      refusal: {
        when: (text) => text !== '' && text !== RACK_AWARE_SELECTOR,
        because: `there is only ${RACK_AWARE_SELECTOR}`,
      },
    },
  ),
  'fetch.purgatory.purge.interval.requests': setting(
    int32().default('1000'),
    'read-only',
    'The number of completed fetches after which Kafka purges its purgatory. Ottla removes them immediately.',
    { support: 'no-effect' },
  ),
  'producer.purgatory.purge.interval.requests': setting(
    int32().default('1000'),
    'read-only',
    'The number of completed Produce requests after which Kafka purges its purgatory. Ottla removes them immediately.',
    { support: 'no-effect' },
  ),
  'delete.records.purgatory.purge.interval.requests': setting(
    int32().default('1'),
    'read-only',
    'The number of completed DeleteRecords requests after which Kafka purges its purgatory. Ottla removes them immediately.',
    { support: 'no-effect' },
  ),
  'auto.leader.rebalance.enable': setting(
    boolean().default('true'),
    'read-only',
    'Whether the controller periodically moves leadership back to the preferred replicas.',
    { importance: 'high' },
  ),
  'leader.imbalance.check.interval.seconds': setting(
    int64().min(1).default('300'),
    'read-only',
    'How often the controller checks for partitions that are not led by their preferred replica.',
    { importance: 'high' },
  ),
  'leader.imbalance.per.broker.percentage': setting(
    int32().default('10'),
    'read-only',
    "Formerly the tolerated percentage of a broker's partitions without their preferred leader. Now all are rebalanced.",
    { importance: 'high', support: 'no-effect', isLegacy: true },
  ),
  'unclean.leader.election.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a replica outside the ISR may become leader when no other is available. This can lose records.',
    { importance: 'high' },
  ),
  'unclean.handover.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether a leader that cannot replicate steps aside although only it has records that were written with acks=0 or acks=1. It first sets them aside for export, and they then disappear from their topics. Apache Kafka does not have this setting.',
  ),
  'unclean.leader.election.interval.ms': setting(
    int64().min(1).default('300000'),
    'read-only',
    'How often the controller checks for leaderless partitions that allow an unclean election.',
    { isInternal: true },
  ),
  'controller.socket.timeout.ms': setting(
    int32().default('30000'),
    'read-only',
    'How long a broker waits for a response from the controller before it retries. Unless it is set explicitly to more than 0, only the timeout of each request applies.',
  ),
  'inter.broker.protocol.version': setting(
    string().default('3.9-IV0'),
    'read-only',
    'Formerly selected the inter-broker protocol version. The metadata.version feature now controls it.',
    { support: 'no-effect', isLegacy: true },
  ),
  'fetch.max.bytes': setting(
    int32().min(1024).default('57671680'),
    'read-only',
    'The approximate maximum size of a Fetch response, even if the client asks for more.',
  ),
  'max.incremental.fetch.session.cache.slots': setting(
    int32().min(0).default('1000'),
    'read-only',
    'The maximum number of incremental fetch sessions on a broker.',
  ),
  'max.incremental.fetch.session.cache.bytes': setting(
    int64().min(0).default('67108864'),
    'read-only',
    "The approximate memory of a broker's fetch sessions. Followers may raise it to twice as much. A client that gets no session uses full fetches. Apache Kafka does not have this setting.",
  ),
  'follower.fetch.last.tiered.offset.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    "Whether an empty follower starts replicating after the leader's last tiered offset.",
  ),
}
