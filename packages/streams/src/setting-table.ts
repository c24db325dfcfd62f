import { choice, flag, list, optionalText, optionalWhole, whole } from '@ottla/client/parts'
import { DEFAULTS_TEXT, type DefaultsTables, defaultsNames } from '@ottla/platform/internal/defaults'

/** The upper limit of the cost settings, so that the assignor's sums stay exact in floating point. */
const COST_MAX = 100_000

/** The settings of a Streams application. Those that Kafka also has use Kafka's names and defaults. */
export const settingTable = {
  defaults: choice(defaultsNames, 'compatible', DEFAULTS_TEXT),
  'client.id': optionalText(
    'The prefix of thread names. The default is the application id followed by the process id.',
  ),
  'application.server': optionalText(
    'The `host:port` that this instance advertises to other instances for interactive queries.',
  ),
  'num.stream.threads': whole(
    1,
    { min: 1 },
    'The number of stream threads. Each is a group member with its own producer.',
  ),
  'group.protocol': choice(
    ['classic', 'streams'],
    'classic',
    'The group protocol. With `streams`, the brokers assign tasks and create internal topics.',
  ),
  'group.instance.id.from.state': flag(
    false,
    'Makes an instance with stores a static member of a classic group, named after its state directory. After a crash, it gets its tasks back without waiting for its old session to end. It still leaves the group when it closes.',
  ),
  'processing.guarantee': choice(
    ['at_least_once', 'exactly_once_v2'],
    'at_least_once',
    'With `exactly_once_v2`, results, changelogs and offsets are written in one transaction.',
  ),
  'task.on.gap': choice(
    ['continue', 'stop'],
    'continue',
    'Whether a task goes on after a certain gap, such as input that was deleted before it was read. Both report the gap.',
  ),
  'commit.interval.ms': optionalWhole(
    { min: 0 },
    'The time between commits. The default is 30000, or 100 with `exactly_once_v2`.',
  ),
  'poll.ms': whole(100, { min: 1 }, 'How often wall-clock punctuations are checked while there is no input.'),
  'max.task.idle.ms': whole(
    0,
    { min: -1 },
    'How long a task waits for producers when one of its inputs is empty. With -1 it does not even wait for records that the broker already has.',
  ),
  'topology.description.push.enabled': flag(
    true,
    'With `group.protocol=streams`, sends the names of processors, stores and topics to the broker, for tools to show.',
  ),
  'join.tables.first': flag(
    false,
    'Whether a stream-table join reads its table to the end before it joins a record, instead of reading both in timestamp order.',
  ),
  'task.time.alignment': flag(
    false,
    'Closes windows only when all upstream partitions have passed them, on any thread or instance, and keeps the records of a thread in timestamp order across repartition topics.',
  ),
  'watermark.idle.timeout.ms': whole(
    10_000,
    { min: 1 },
    'With `task.time.alignment`, how long a fully processed partition without new records holds back the watermark.',
  ),
  'max.timestamp.ahead.ms': optionalWhole(
    { min: 0 },
    'Skips input records whose timestamp is further ahead of the wall clock, and keeps stream time from passing the wall clock. By default there is no limit.',
  ),
  'max.stream.time.ahead.ms': whole(
    0,
    { min: 0 },
    'With `max.timestamp.ahead.ms`, how far stream time may pass the wall clock. Raise it if timestamps are local times.',
  ),
  'event.time.header': choice(
    ['none', 'internal', 'all'],
    'none',
    'The topics whose records get the time of writing as their timestamp, and their event time in the header `ottla.time`. Retention then keeps the results of old events.',
  ),
  'late.records.topic.name': optionalText(
    'The topic that receives the records that were late or too far ahead. Same as `lateRecordTopic`.',
  ),
  'added.partitions.from.start': flag(
    false,
    'A partition without a committed offset is read from its start, in spite of a reset to `latest`, if partition 0 of its topic has one. So is a partition whose next records retention has deleted. It requires that the offsets of all partitions are committed before the first start.',
  ),
  'task.timeout.ms': whole(300_000, { min: 0 }, 'How long writes or commits may keep failing before the thread fails.'),
  'replication.factor': whole(
    -1,
    { min: 1, or: -1 },
    "The replication factor of internal topics. -1 uses the brokers' default.",
  ),
  'repartition.purge.interval.ms': whole(
    30_000,
    { min: 0 },
    'How often committed records are deleted from repartition topics, and expired ones from changelogs.',
  ),
  'windowstore.changelog.additional.retention.ms': whole(
    86_400_000,
    { min: 0 },
    'How much longer the changelog of a window store is retained than the store itself, in event time.',
  ),
  'statestore.cache.max.bytes': optionalWhole(
    { min: 0 },
    'The size of the record cache that all tasks of the instance share. Same as `cacheMaxBytes`; the default is 10 MiB.',
  ),
  'enable.transactional.statestores': flag(
    false,
    'Turns on `statestore.uncommitted.max.bytes`. With or without it, stores return to a committed state after a failure, and are not rebuilt.',
  ),
  'statestore.uncommitted.max.bytes': whole(
    64 * 1024 * 1024,
    { min: -1 },
    'With `enable.transactional.statestores`, a thread commits early when it has written its share of these bytes to changelogs. -1 means no limit.',
  ),
  'default.interactive.query.isolation.level': choice(
    ['READ_UNCOMMITTED', 'READ_COMMITTED'],
    'READ_UNCOMMITTED',
    'Queries see uncommitted writes. `READ_COMMITTED` is rejected: use `whenCommitted`.',
  ),
  'errors.dead.letter.queue.topic.name': optionalText(
    'The topic that receives input records that failed. Same as `deadLetterTopic`.',
  ),
  'failed.record.effects': choice(
    ['keep', 'discard'],
    'keep',
    'With `discard`, a record that becomes a dead letter leaves no write and no result in its task. If that is not possible, its dead letter says so, and is not replayed.',
  ),
  'waits.for.outages': flag(
    false,
    'Whether a task waits and repeats the record if an asynchronous function fails because of an outage, instead of calling the exception handler.',
  ),
  'consecutive.dead.letters.max': optionalWhole(
    { min: 1 },
    'After this many dead letters of asynchronous functions without a success, a task retries its next failing record instead. By default there is no limit.',
  ),
  'strict.json': flag(
    false,
    'Whether `json()` rejects a value that JSON cannot hold, such as `NaN`, in stores and topics.',
  ),
  'strict.schemas': flag(
    false,
    'Whether a registry serde without its own `defaults` rejects a value that it would cut or misread. No bytes change.',
  ),
  'waits.for.brokers': flag(false, 'Whether `start` waits without a limit until the brokers can be reached.'),
  'stores.starting.empty': list(
    [],
    'The new stores that may start empty although the application has processed their input, or `*` for all. Any other one is the gap `STORE_STARTED_LATE`.',
  ),
  'tracks.catch.up': flag(
    false,
    'Whether an application is not ready, and marks the responses of its query server, until it has caught up once since its first start or its last reset.',
  ),
  'state.dir': optionalText('The directory for state stores. The default is inside the temporary directory.'),
  'state.cleanup.delay.ms': whole(
    600_000,
    { min: 0 },
    'How long the local state of a task is kept after the task has moved away.',
  ),
  'state.cleanup.dir.max.age.ms': whole(
    -1,
    { min: -1 },
    'Local state with an older checkpoint is deleted at startup, because compaction may have removed tombstones that it has not seen. -1 keeps it.',
  ),
  'state.checkpoint.interval.ms': whole(10_000, { min: 0 }, 'The minimum time between checkpoints of changed stores.'),
  'state.write.buffer.bytes': optionalWhole(
    { min: 1 },
    'The memory for rows that have not been written to a file yet.',
  ),
  'state.block.cache.bytes': optionalWhole({ min: 0 }, 'The memory for cached blocks of store files.'),
  'task.assignor': choice(
    ['high_availability', 'sticky'],
    'high_availability',
    '`high_availability` moves a task once its state has caught up on the target. `sticky` moves it immediately.',
  ),
  'num.standby.replicas': whole(0, { min: 0 }, 'The number of standby copies of each store on other instances.'),
  'acceptable.recovery.lag': whole(
    10_000,
    { min: 0 },
    'The largest changelog lag, in records, at which a copy of a store counts as caught up.',
  ),
  'max.warmup.replicas': whole(2, { min: 1 }, 'The maximum number of warm-up replicas at one time.'),
  'probing.rebalance.interval.ms': whole(
    600_000,
    { min: 1000 },
    'How often the group rebalances to check whether warm-up replicas have caught up.',
  ),
  'rack.aware.assignment.tags': list(
    [],
    'The `clientTags` in which the instances that hold copies of a task should differ.',
  ),
  'rack.aware.assignment.strategy': choice(
    ['none', 'min_traffic', 'balance_subtopology'],
    'none',
    "How tasks are placed in the racks of their partitions' replicas, using the consumer's `client.rack`.",
  ),
  'rack.aware.assignment.traffic_cost': whole(
    10,
    { min: 0, max: COST_MAX },
    'The cost of reading a partition from another rack.',
  ),
  'rack.aware.assignment.non_overlap_cost': whole(
    1,
    { min: 0, max: COST_MAX },
    'The cost of moving a task to another instance.',
  ),
} as const

export const streamsDefaults: DefaultsTables = {
  'safe-v1': {
    'processing.guarantee': {
      value: 'exactly_once_v2',
      risk: 'A crash counts records twice, and aborted records are read.',
    },
    'task.on.gap': { value: 'stop', risk: 'A task goes on after it has missed records or lost state.' },
    'event.time.header': { value: 'all', risk: 'Retention deletes the results of old events early.' },
    'task.time.alignment': { value: true, risk: 'Windows skip the records of a slow partition as late.' },
    'failed.record.effects': {
      value: 'discard',
      risk: 'A replayed dead letter counts twice, or is dropped as a duplicate.',
    },
    'waits.for.outages': {
      value: true,
      risk: 'During an outage, good records become dead letters, or the thread fails.',
    },
    'strict.json': { value: true, risk: '`json()` stores `NaN` as `null`, and a `Map` as `{}`.' },
    'waits.for.brokers': { value: true, risk: 'An application that starts before its brokers fails.' },
  },
  'safe-v2': {
    'consecutive.dead.letters.max': {
      value: 25,
      risk: 'A fault of the application can move a whole topic to the dead letter topic.',
    },
    'task.timeout.ms': {
      value: 2 ** 31 - 1,
      risk: 'An outage of the brokers or of a schema registry ends the application.',
    },
    'strict.schemas': {
      value: true,
      risk: 'A registry serde without its own `defaults` drops unknown properties, misreads other units, and ignores refinements.',
    },
    'tracks.catch.up': { value: true, risk: 'After a reset, queries get partial results without a mark.' },
    'num.standby.replicas': { value: 1, risk: 'With 0, a store is unavailable after a crash until it is restored.' },
    'consumer.session.timeout.ms': {
      value: 10_000,
      risk: 'The tasks of a crashed instance wait this long for a new owner.',
    },
    'consumer.heartbeat.interval.ms': { value: 1000, risk: 'An instance learns this late that another has crashed.' },
  },
}
