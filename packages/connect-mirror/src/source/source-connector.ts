import type { SourcePlugin } from '@ottla/connect'
import { clientSettings, offsetSyncsPlace } from '../flow.ts'
import { distribute, mirrorConnector } from '../mirror-connector.ts'
import { intervalMsOf, sourceConfig } from '../settings.ts'
import { syncAcls } from './acl-sync.ts'
import { syncConfigs } from './config-sync.ts'
import { prepareRemoteTopics } from './remote-topics.ts'
import { warnOfFalseCycles } from './replicated-topics.ts'
import { ASSIGNED_PARTITIONS, ReplicationTask } from './replication-task.ts'

const connector = mirrorConnector(sourceConfig, {
  name: 'Source',
  sides: ({ enabled }) => (enabled ? ['source', 'target'] : []),
  partitionFields: { cluster: 'string', topic: 'string', partition: 'number' },
  async plan(flow, tasksMax, retrySoon) {
    const { side, topic } = offsetSyncsPlace(flow)
    if (flow.config['emit.offset-syncs.enabled'])
      await flow.ensureInternalTopic(side, topic, 'offset-syncs.topic.replication.factor')
    warnOfFalseCycles(flow)
    const partitions = await prepareRemoteTopics(flow, retrySoon)
    const names = partitions.map(({ topic, partition }) => `${topic}-${partition}`)
    return distribute(names, tasksMax).map((list) => ({ [ASSIGNED_PARTITIONS]: list }))
  },
  periodicJobs(flow, replan) {
    const reported = new Set<string>()
    return [
      { name: 'topic refresh', intervalMs: intervalMsOf(flow.config, 'refresh.topics'), isDelayed: true, run: replan },
      {
        name: 'config sync',
        intervalMs: intervalMsOf(flow.config, 'sync.topic.configs'),
        run: () => syncConfigs(flow),
      },
      {
        name: 'ACL sync',
        intervalMs: intervalMsOf(flow.config, 'sync.topic.acls'),
        run: () => syncAcls(flow, reported),
      },
    ]
  },
  start: (flow, context) => ReplicationTask.start(flow, context),
})

/**
 * The default size limit of a copied record, which is the producer's default `buffer.memory`. With the producer's own
 * limit of 1 MiB, a record that both topics allow would stop all topics of its task.
 */
const RECORD_BYTES_MAX = 32 * 1024 * 1024

/** Copies topics with their records, partitions, configs and ACLs. */
export const mirrorSourceConnector: SourcePlugin = {
  ...connector,
  defaults: {
    'safe-v1': {
      'consumer.isolation.level': {
        value: 'read_committed',
        risk: 'The records of aborted transactions are copied.',
        unless: 'source.cluster.isolation.level',
      },
    },
  },
  producerDefaults: { 'max.request.size': String(RECORD_BYTES_MAX) },
  // Exactly-once needs read_committed, or records of aborted transactions would be copied.
  supportsExactlyOnce: (properties) =>
    clientSettings(properties, 'source', 'consumer').consumer['isolation.level'] === 'read_committed',
}
