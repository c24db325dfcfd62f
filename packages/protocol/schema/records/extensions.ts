/**
 * Ottla's extensions to Kafka's messages. They are sent in a tagged field that Kafka ignores. See `src/extension.ts`.
 */
import { field, record } from '../notation.ts'

const extension = { kind: 'data', versions: '0', flexible: '0+' } as const

export const lagHistoryQuery = record({
  name: 'LagHistoryQuery',
  about: 'Ottla only, in a DescribeGroups request: asks a broker for its recorded lag history.',
  ...extension,
  fields: [
    // Null asks for one series for all groups together.
    field('groupIds', '[]string', '0+', { nullable: '0+', entity: 'groupId' }),
    field('seconds', 'int32', '0+'),
    field('points', 'int32', '0+'),
  ],
})

export const lagHistoryAnswer = record({
  name: 'LagHistoryAnswer',
  about: 'Ottla only, in a DescribeGroups response: one lag series for each group of the query.',
  ...extension,
  fields: [
    field('errorCode', 'int16', '0+'),
    field('lines', '[]LagLine', '0+', [
      // Three numbers for each point: seconds since the epoch, lag in records, lag in seconds. -1 means unknown.
      field('points', '[]float64', '0+'),
    ]),
  ],
})

export const settingTimeQuery = record({
  name: 'SettingTimeQuery',
  about: 'Ottla only, in a DescribeConfigs request: asks when each setting was last changed.',
  ...extension,
  fields: [],
})

export const settingTime = record({
  name: 'SettingTime',
  about: 'Ottla only, in a setting of a DescribeConfigs response: when the setting was last changed.',
  ...extension,
  fields: [
    field('timeMs', 'int64', '0+'),
    // False if the metadata log begins at that time, and the value is older.
    field('isExact', 'bool', '0+'),
  ],
})

export const deliveryLimitQuery = record({
  name: 'DeliveryLimitQuery',
  about: 'Ottla only, in a ShareFetch request: asks for the delivery limit of the group.',
  ...extension,
  // Also asks for the age of the oldest record that is due, which can cost a read of the log.
  fields: [field('wantsAge', 'bool', '0+', { tag: 0 })],
})

export const deliveryLimit = record({
  name: 'DeliveryLimit',
  about: 'Ottla only, in a ShareFetch response: the maximum number of delivery attempts per record.',
  ...extension,
  fields: [
    field('count', 'int32', '0+'),
    // Whether the broker knows `isUncounted` of DeliveryFailure.
    field('takesBack', 'bool', '0+', { tag: 0 }),
    field('hasDeadLetterTopic', 'bool', '0+', { tag: 1 }),
    field('ignoresDelays', 'bool', '0+', { tag: 2 }),
    field('ignoresPriorities', 'bool', '0+', { tag: 3 }),
    // How long the oldest available record of the session's partitions has been due. 0 if there is none, -1 if unknown.
    field('oldestDueAgeMs', 'int64', '0+', { tag: 4, default: -1 }),
  ],
})

export const deliveryFailure = record({
  name: 'DeliveryFailure',
  about: 'Ottla only, in an acknowledgement batch: why the worker failed, for the dead letters of its records.',
  ...extension,
  fields: [
    field('message', 'string', '0+'),
    // With a release: the records have not failed, so this delivery does not count.
    field('isUncounted', 'bool', '0+', { tag: 0 }),
  ],
})

export const writeFailureReport = record({
  name: 'WriteFailureReport',
  about: 'Ottla only, in a log directory of a DescribeLogDirs response: writes to the directory currently fail.',
  ...extension,
  fields: [field('message', 'string', '0+')],
})

export const tieringQuery = record({
  name: 'TieringQuery',
  about: 'Ottla only, in a DescribeLogDirs request: asks for the state of tiered storage.',
  ...extension,
  fields: [],
})

export const tieringReport = record({
  name: 'TieringReport',
  about: 'Ottla only, in a DescribeLogDirs response: the sums over the tiered partitions that the broker leads.',
  ...extension,
  fields: [
    field('topics', '[]TieredTopic', '0+', [
      field('topic', 'string', '0+', { entity: 'topicName' }),
      field('remoteBytes', 'int64', '0+'),
      field('remoteSegments', 'int64', '0+'),
      field('copyLagBytes', 'int64', '0+'),
      field('copyLagSegments', 'int64', '0+'),
      field('copyErrors', 'int64', '0+'),
      field('fetchErrors', 'int64', '0+'),
      field('deleteErrors', 'int64', '0+'),
      field('lastError', 'string', '0+', { nullable: '0+', default: null }),
      field('lastErrorMs', 'int64', '0+'),
      field('uncopiedAgeMs', 'int64', '0+', { tag: 0, default: -1 }),
    ]),
  ],
})

export const diskUseQuery = record({
  name: 'DiskUseQuery',
  about: 'Ottla only, in a BrokerHeartbeat response: asks the broker to report its disk use in a later heartbeat.',
  ...extension,
  fields: [],
})

export const diskUseReport = record({
  name: 'DiskUseReport',
  about: 'Ottla only, in a BrokerHeartbeat request: the disk space of the broker and the sizes of its replicas.',
  ...extension,
  fields: [
    // The sums over the log directories that accept new replicas.
    field('totalBytes', 'int64', '0+'),
    field('usableBytes', 'int64', '0+'),
    field('topics', '[]SizedTopic', '0+', [
      field('topicId', 'uuid', '0+'),
      field('partitions', '[]int32', '0+'),
      // One size for each entry of `partitions`.
      field('sizesBytes', '[]int64', '0+'),
    ]),
  ],
})

export const logEndReport = record({
  name: 'LogEndReport',
  about: "Ottla only, in a BrokerHeartbeat request: the broker's replicas of the partitions that have no leader.",
  ...extension,
  fields: [
    field('logs', '[]ReportedLog', '0+', [
      field('topicId', 'uuid', '0+'),
      field('partition', 'int32', '0+'),
      // The partition's leader epoch in the broker's metadata. The log does not change while that stays the same.
      field('currentLeaderEpoch', 'int32', '0+'),
      // The leader epoch of the last record, or -1.
      field('lastEpoch', 'int32', '0+'),
      // Both are -1 if the log is not open.
      field('logEndOffset', 'int64', '0+'),
      field('highWatermark', 'int64', '0+'),
    ]),
  ],
})

export const electionOptions = record({
  name: 'ElectionOptions',
  about: 'Ottla only, in an unclean ElectLeaders request.',
  ...extension,
  fields: [
    // The replica to elect instead of the one with the best log.
    field('leaderId', 'int32', '0+', { default: -1 }),
    // Asks for the candidates. A request that names no partitions elects none, on any controller.
    field('wantsCandidates', 'bool', '0+'),
  ],
})

export const electionCandidates = record({
  name: 'ElectionCandidates',
  about: 'Ottla only, in an ElectLeaders response: the replicas of all partitions that have no leader.',
  ...extension,
  fields: [
    field('replicas', '[]CandidateReplica', '0+', [
      field('topic', 'string', '0+', { entity: 'topicName' }),
      field('partition', 'int32', '0+'),
      field('brokerId', 'int32', '0+'),
      field('canLead', 'bool', '0+'),
      field('isChosen', 'bool', '0+'),
      // All three are -1 if the broker has not reported the log.
      field('lastEpoch', 'int32', '0+', { default: -1 }),
      field('logEndOffset', 'int64', '0+', { default: -1 }),
      field('highWatermark', 'int64', '0+', { default: -1 }),
    ]),
  ],
})

export const balancerQuery = record({
  name: 'BalancerQuery',
  about: 'Ottla only, in a ListPartitionReassignments request: asks for the state of the balancer.',
  ...extension,
  fields: [],
})

export const balancerReport = record({
  name: 'BalancerReport',
  about: 'Ottla only, in a ListPartitionReassignments response: the state of the balancer and its moves in flight.',
  ...extension,
  fields: [
    field('state', 'string', '0+'),
    field('isEnabled', 'bool', '0+'),
    field('obstacles', '[]string', '0+'),
    field('plannedCount', 'int32', '0+'),
    field('blockedCount', 'int32', '0+'),
    field('drains', '[]ReportedDrain', '0+', [
      field('brokerId', 'int32', '0+'),
      // -1 while the balancer is starting.
      field('replicaCount', 'int32', '0+'),
      field('sizeBytes', 'int64', '0+'),
    ]),
    field('deadBrokers', '[]int32', '0+'),
    field('moves', '[]ReportedMove', '0+', [
      field('topic', 'string', '0+', { entity: 'topicName' }),
      field('partition', 'int32', '0+'),
      field('replicas', '[]int32', '0+'),
      field('newReplicas', '[]int32', '0+'),
      field('goal', 'string', '0+'),
      field('startedMs', 'int64', '0+'),
    ]),
  ],
})

export const restoredTopics = record({
  name: 'RestoredTopics',
  about: 'Ottla only, in a CreateTopics request: the topics have existed before, so no rule for new topics applies.',
  ...extension,
  fields: [],
})

export const scramKeys = record({
  name: 'ScramKeys',
  about: 'Ottla only, in an upsertion of AlterUserScramCredentials: a restored credential, whose password is unknown.',
  ...extension,
  fields: [field('iterations', 'int32', '0+'), field('storedKey', 'bytes', '0+'), field('serverKey', 'bytes', '0+')],
})
