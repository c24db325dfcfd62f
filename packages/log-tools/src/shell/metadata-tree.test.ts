import type { MetadataImage } from '@ottla/metadata'
import { expect, it } from 'vitest'
import { nodeAt } from './find-nodes.ts'
import { metadataTree } from './metadata-tree.ts'

const ID = 'OW30VFtoSkSrNaCtxoewqA'
const directory = 'u7LkvQNidC8HLJaP4wt2Zg'

const partition = {
  replicas: [1, 2],
  directories: [directory, directory],
  isr: [1],
  removingReplicas: [],
  addingReplicas: [],
  eligibleLeaderReplicas: [2],
  lastKnownElr: [],
  leader: 1,
  leaderRecoveryState: 0,
  leaderEpoch: 3,
  partitionEpoch: 7,
}
const orders = { name: 'orders', id: ID, partitions: [partition] }
const endpoint = { name: 'PLAINTEXT', host: '127.0.0.1', port: 9092, securityProtocol: 0 }
const features = new Map([['metadata.version', { min: 7, max: 30 }]])

const image: MetadataImage = {
  offset: 99,
  epoch: 1,
  timestampMs: Date.UTC(2026, 0, 2, 3, 4, 5, 60),
  features: new Map([
    ['metadata.version', 30],
    ['group.version', 1],
  ]),
  brokers: new Map([
    [
      1,
      {
        id: 1,
        epoch: 14,
        incarnationId: ID,
        endpoints: [endpoint],
        rack: 'r1',
        isFenced: false,
        inControlledShutdown: false,
        directoryIds: [directory],
        cordonedDirectoryIds: [],
        features,
      },
    ],
  ]),
  controllers: new Map([[1, { id: 1, incarnationId: ID, zkMigrationReady: false, endpoints: [], features }]]),
  topicsByName: new Map([['orders', orders]]),
  topicsById: new Map([[ID, orders]]),
  configs: new Map([
    ['4:', new Map([['min.insync.replicas', '1']])],
    ['2:orders', new Map([['retention.ms', '-1']])],
  ]),
  nextProducerId: 2000,
  acls: new Map([
    [
      ID,
      {
        resourceType: 2,
        resourceName: 'orders',
        patternType: 3,
        principal: 'User:anna',
        host: '*',
        operation: 3,
        permissionType: 3,
      },
    ],
  ]),
  clientQuotas: new Map([
    [
      'any',
      {
        entity: [
          { type: 'user', name: null },
          { type: 'client-id', name: 'w(e)b' },
        ],
        quotas: new Map([['producer_byte_rate', 1e7]]),
      },
    ],
  ]),
  scramCredentials: new Map([
    [
      'any',
      {
        name: 'anna',
        mechanism: 2,
        salt: new Uint8Array([1, 255]),
        iterations: 4096,
        storedKey: new Uint8Array([2]),
        serverKey: new Uint8Array([3]),
      },
    ],
  ]),
  delegationTokens: new Map(),
  zkMigrationState: undefined,
  quorumRecords: new Map(),
  unknownRecords: [],
}

// The expected strings match the output of kafka-metadata-shell for the same records.
it.each([
  ['provenance', 'offset 99, epoch 1, time 2026-01-02T03:04:05.060Z[UTC]'],
  ['features/metadataVersion', 'Optional[4.3-IV0]'],
  ['features/finalized_group.version', '1'],
  ['producerIds/nextProducerId', '2000'],
  ['configs/BROKER/min.insync.replicas', '1'],
  ['configs/TOPIC:orders/retention.ms', '-1'],
  ['clientQuotas/clientId(w\\(e\\)b)_user(<default>)/producer_byte_rate', '1.0E7'],
  ['scram/SCRAM-SHA-512/anna', 'ScramCredentialData(salt=01ff, storedKey=02, serverKey=03, iterations=4096)'],
  ['topics/byId/OW30VFtoSkSrNaCtxoewqA/name', 'orders'],
  [
    'topics/byName/orders/0',
    'PartitionRegistration(replicas=[1, 2], directories=[u7LkvQNidC8HLJaP4wt2Zg, u7LkvQNidC8HLJaP4wt2Zg], isr=[1], ' +
      'removingReplicas=[], addingReplicas=[], elr=[2], lastKnownElr=[], leader=1, leaderRecoveryState=RECOVERED, ' +
      'leaderEpoch=3, partitionEpoch=7)',
  ],
  [
    'cluster/brokers/1',
    "BrokerRegistration(id=1, epoch=14, incarnationId=OW30VFtoSkSrNaCtxoewqA, listeners=[Endpoint(listenerName='PLAINTEXT', " +
      "securityProtocol=PLAINTEXT, host='127.0.0.1', port=9092)], supportedFeatures={metadata.version: 7-30}, " +
      'rack=Optional[r1], fenced=false, inControlledShutdown=false, isMigratingZkBroker=false, ' +
      'directories=[u7LkvQNidC8HLJaP4wt2Zg], cordonedDirectories=[])',
  ],
  [
    'acls/byId/OW30VFtoSkSrNaCtxoewqA',
    'StandardAcl[resourceType=TOPIC, resourceName=orders, patternType=LITERAL, principal=User:anna, host=*, operation=READ, ' +
      'permissionType=ALLOW]',
  ],
])('%s', (path, text) => {
  expect(nodeAt(metadataTree(image), path.split('/'))).toEqual({ kind: 'file', text })
})
