/** The protocol extensions of cluster links. See `extensions.ts` and `docs/internals/links.md`. */
import { field, record } from '../notation.ts'

const extension = { kind: 'data', versions: '0', flexible: '0+' } as const
const optional = { nullable: '0+', default: null } as const

const excludePattern = field('excludePattern', 'string', '0+', { ...optional, tag: 0 })

const definition = [
  field('name', 'string', '0+'),
  field('bootstrapServers', 'string', '0+'),
  field('sourceClusterId', 'string', '0+'),
  field('topicNames', '[]string', '0+'),
  field('topicPattern', 'string', '0+', optional),
  field('groupPattern', 'string', '0+'),
  field('syncsAcls', 'bool', '0+'),
  field('syncsSchemas', 'bool', '0+'),
  field('throttleBytesPerSecond', 'int64', '0+'),
  excludePattern,
]

const copiedGroup = [
  field('groupId', 'string', '0+'),
  field('topics', '[]CopiedGroupTopic', '0+', [
    field('topicId', 'uuid', '0+'),
    // The topic's state before the offsets were read. They are dropped if it has another state now.
    field('state', 'string', '0+'),
    field('partitions', '[]CopiedOffset', '0+', [
      field('partitionIndex', 'int32', '0+'),
      field('committedOffset', 'int64', '0+'),
      field('committedMetadata', 'string', '0+'),
    ]),
  ]),
]

export const linkCommand = record({
  name: 'LinkCommand',
  about: 'Ottla only, in an AlterPartitionReassignments request: changes a cluster link.',
  ...extension,
  fields: [
    // create, alter, promote, failover, acknowledge or delete
    field('action', 'string', '0+'),
    field('name', 'string', '0+'),
    // Null and -1 leave a value as it is.
    field('source', 'string', '0+', optional),
    field('topics', '[]string', '0+', optional),
    field('topicPattern', 'string', '0+', optional),
    field('groupPattern', 'string', '0+', optional),
    field('syncsAcls', 'int8', '0+', { default: -1 }),
    field('syncsSchemas', 'int8', '0+', { default: -1 }),
    field('throttleBytesPerSecond', 'int64', '0+', { default: -1 }),
    field('stillMs', 'int32', '0+'),
    field('waitMs', 'int32', '0+'),
    excludePattern,
  ],
})

export const linkQuery = record({
  name: 'LinkQuery',
  about: 'Ottla only, in a ListPartitionReassignments request: asks for the state of one cluster link, or of all.',
  ...extension,
  fields: [field('name', 'string', '0+', optional)],
})

export const linkReport = record({
  name: 'LinkReport',
  about: 'Ottla only: the response to a LinkCommand or LinkQuery.',
  ...extension,
  fields: [
    field('errorCode', 'int16', '0+'),
    field('errorMessage', 'string', '0+', optional),
    // The broker to ask after NOT_COORDINATOR.
    field('coordinatorId', 'int32', '0+', { default: -1 }),
    // Why a promotion or failover has not finished yet.
    field('obstacles', '[]string', '0+'),
    field('links', '[]ReportedLink', '0+', [
      ...definition,
      field('isClosed', 'bool', '0+'),
      field('isSourceReachable', 'bool', '0+'),
      field('syncedMs', 'int64', '0+'),
      field('problems', '[]string', '0+'),
      field('notes', '[]string', '0+'),
      field('topics', '[]ReportedLinkTopic', '0+', [
        field('name', 'string', '0+'),
        field('state', 'string', '0+'),
        field('cause', 'string', '0+', optional),
        field('lag', 'int64', '0+'),
        field('partitions', '[]ReportedLinkPartition', '0+', [
          field('partition', 'int32', '0+'),
          field('copiedOffset', 'int64', '0+'),
          field('sourceEndOffset', 'int64', '0+'),
        ]),
        field('warning', 'string', '0+', { ...optional, tag: 0 }),
      ]),
      field('groups', '[]ReportedLinkGroup', '0+', [
        field('groupId', 'string', '0+'),
        field('state', 'string', '0+'),
        field('isActiveOnSource', 'bool', '0+'),
        field('lag', 'int64', '0+'),
      ]),
    ]),
  ],
})

export const linkChange = record({
  name: 'LinkChange',
  about: 'Ottla only, in an AllocateProducerIds request: a broker changes the stored state of a cluster link.',
  ...extension,
  fields: [
    field('action', 'string', '0+'),
    ...definition,
    field('closesLink', 'bool', '0+'),
    field('producerIdMax', 'int64', '0+', { default: -1 }),
    field('sourceTopics', '[]SourceTopic', '0+', [
      field('name', 'string', '0+'),
      field('sourceTopicId', 'uuid', '0+'),
      field('partitionCount', 'int32', '0+'),
      field('replicationFactor', 'int16', '0+'),
      // A null value removes a setting.
      field('configs', '[]SourceSetting', '0+', [
        field('name', 'string', '0+'),
        field('value', 'string', '0+', optional),
      ]),
    ]),
    field('steps', '[]TopicStep', '0+', [
      field('topicId', 'uuid', '0+'),
      field('state', 'string', '0+'),
      field('cause', 'string', '0+', optional),
      field('missingCount', 'int64', '0+'),
      // The sum of the leader epochs in which the sender checked the partitions, or -1 if the step needs no check.
      field('leaderEpochSum', 'int64', '0+', { default: -1 }),
    ]),
    field('addedAcls', '[]SourceAcl', '0+', [
      field('resourceType', 'int8', '0+'),
      field('resourceName', 'string', '0+'),
      field('resourcePatternType', 'int8', '0+'),
      field('principal', 'string', '0+'),
      field('host', 'string', '0+'),
      field('operation', 'int8', '0+'),
      field('permissionType', 'int8', '0+'),
    ]),
    field('removedAclIds', '[]uuid', '0+'),
  ],
})

export const linkChangeResult = record({
  name: 'LinkChangeResult',
  about: 'Ottla only, in an AllocateProducerIds response: the outcome of a LinkChange.',
  ...extension,
  fields: [
    field('errorCode', 'int16', '0+'),
    field('errorMessage', 'string', '0+', optional),
    // The parts of the change that were rejected.
    field('problems', '[]string', '0+'),
    field('metadataOffset', 'int64', '0+'),
  ],
})

export const linkPeerQuery = record({
  name: 'LinkPeerQuery',
  about:
    'Ottla only, in a DescribeLogDirs request: the link coordinator asks for progress, or passes on group offsets.',
  ...extension,
  fields: [
    field('link', 'string', '0+'),
    // The broker first waits until its metadata has reached this offset.
    field('metadataOffset', 'int64', '0+'),
    field('groups', '[]CopiedGroup', '0+', copiedGroup),
    // A broker that does not know this field must not take these for consumer groups.
    field('shareGroups', '[]CopiedGroup', '0+', { tag: 0 }, copiedGroup),
  ],
})

export const linkPeerReport = record({
  name: 'LinkPeerReport',
  about: 'Ottla only, in a DescribeLogDirs response: the outcome for each group, or else the linked partitions.',
  ...extension,
  fields: [
    field('groups', '[]CopiedGroupResult', '0+', [field('errorCode', 'int16', '0+'), field('isAhead', 'bool', '0+')]),
    field('partitions', '[]LinkedPartition', '0+', [
      field('topicId', 'uuid', '0+'),
      field('partition', 'int32', '0+'),
      field('leaderEpoch', 'int32', '0+'),
      field('copiedOffset', 'int64', '0+'),
      field('sourceEndOffset', 'int64', '0+'),
      field('isVerified', 'bool', '0+'),
      field('isSealed', 'bool', '0+'),
      field('hasAborted', 'bool', '0+'),
      field('producerIdMax', 'int64', '0+'),
      field('problem', 'string', '0+', optional),
    ]),
  ],
})

export const linkSupport = record({
  name: 'LinkSupport',
  about: 'Ottla only, in a Vote request: the candidate supports cluster links.',
  ...extension,
  fields: [],
})

export const linkOffset = record({
  name: 'LinkOffset',
  about: 'Ottla only, in an OffsetCommitValue: a cluster link has copied this offset, and may lower it.',
  ...extension,
  fields: [],
})

export const linkReadOnly = record({
  name: 'LinkReadOnly',
  about: 'Ottla only, in Metadata: asks whether a requested topic is a read-only copy. The response has it if one is.',
  ...extension,
  fields: [],
})
