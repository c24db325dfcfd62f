import type { MetadataImage } from '@ottla/metadata'
import { MetricRegistry } from '@ottla/platform'
import { StorageError } from '@ottla/storage'
import { expect, it } from 'vitest'
import { observeFetchSessions, observeNode, observeQuorum, observeReplicas } from './node-gauges.ts'
import { RequestMemory } from './server/limits/request-memory.ts'
import { ResponseMemory } from './server/limits/response-memory.ts'

interface TestPartition {
  leader: number
  replicas: number[]
  isr: number[]
  addingReplicas?: number[]
}

function image(offset: number, partitions: readonly TestPartition[]) {
  return {
    offset,
    brokers: new Map([
      [1, { isFenced: false }],
      [2, { isFenced: true }],
    ]),
    topicsById: new Map([
      ['id', { partitions: partitions.map((one) => ({ addingReplicas: [], removingReplicas: [], ...one })) }],
    ]),
  } as unknown as MetadataImage
}

it("computes a broker's gauges from its current state", () => {
  const registry = new MetricRegistry()
  const metadata = { image: image(3, []) }
  const memory = new RequestMemory(1000)
  observeFetchSessions(registry, { count: 2, partitionCount: 30 })
  observeNode(registry, {
    nodeId: 1,
    servers: [
      { connectionCount: 3, memory, responses: new ResponseMemory() },
      { connectionCount: 1, memory: new RequestMemory(500), responses: new ResponseMemory() },
    ],
    metadata,
    logs: { directories: [{ failure: undefined }, { failure: new StorageError('io', 'broken') }] },
  })
  memory.takeWhole(400)
  metadata.image = image(9, [
    { leader: 1, replicas: [1, 2], isr: [1], addingReplicas: [2] },
    { leader: 2, replicas: [1, 2], isr: [1, 2] },
    { leader: -1, replicas: [2], isr: [2] },
  ])
  expect(Object.fromEntries(registry.snapshot().map(({ name, value }) => [name, value]))).toEqual({
    kafka_network_connections: 4,
    kafka_network_request_memory_used_bytes: 400,
    kafka_network_response_memory_used_bytes: 0,
    kafka_network_request_memory_available_bytes: 1100,
    kafka_server_fetch_sessions: 2,
    kafka_server_fetch_session_partitions: 30,
    kafka_server_metadata_last_applied_record_offset: 9,
    kafka_controller_active_brokers: 1,
    kafka_controller_fenced_brokers: 1,
    kafka_controller_topics: 1,
    kafka_controller_partitions: 3,
    kafka_controller_offline_partitions: 1,
    kafka_controller_preferred_replica_imbalance: 2,
    kafka_log_offline_directories: 1,
    kafka_server_partitions: 2,
    kafka_server_leaders: 1,
    kafka_server_under_replicated_partitions: 1,
    kafka_server_reassigning_partitions: 1,
  })
})

it('counts led partitions that are under or at the minimum ISR', () => {
  const registry = new MetricRegistry()
  const partitions = [-1, 0, 0, 1, undefined].map((spareReplicas) => ({ spareReplicas }))
  const replicas = { partitions: () => partitions, offlineCount: 3, producerCount: 4 }
  observeReplicas(registry, replicas, { maxLag: 5 })
  expect(Object.fromEntries(registry.snapshot().map(({ name, value }) => [name, value]))).toEqual({
    kafka_server_under_min_isr_partitions: 1,
    kafka_server_at_min_isr_partitions: 2,
    kafka_server_replica_max_lag: 5,
    kafka_server_offline_replicas: 3,
    kafka_server_producer_ids: 4,
  })
})

it('computes the gauges of a quorum node', () => {
  const registry = new MetricRegistry()
  const numbers = { epoch: 4, leaderId: 1, votedId: -1, committedOffset: 90, endOffset: 92, endEpoch: 3 }
  const quorum = { state: { role: 'leader', ...numbers, isCaughtUp: true, voterCount: 3, observerCount: 2 } as const }
  observeQuorum(registry, quorum)
  const isSet = registry.snapshot().filter(({ value }) => value === 1)
  expect(isSet.map(({ name, labels }) => [name, labels])).toEqual([
    ['kafka_controller_active_controllers', {}],
    ['kafka_server_raft_current_state', { state: 'leader' }],
    ['kafka_server_raft_current_leader', {}],
  ])
  const gauges = registry
    .snapshot()
    .filter(({ name }) => name.startsWith('kafka_server_raft') && !name.endsWith('state'))
  expect(gauges.map(({ value }) => value)).toEqual([1, 4, -1, 90, 92, 3, 3, 2])
})
