import { FaultyBucket, SimulatedCluster } from '@ottla/broker/testing'
import type { Workload } from '../workload.ts'
import { createWorld } from './create-world.ts'
import { drawOperatorPlan, NODE_IDS, OperatorStory } from './operator/operator-story.ts'

const SETTINGS = {
  'min.insync.replicas': '2',
  'broker.session.timeout.ms': '2000',
  'broker.heartbeat.interval.ms': '500',
}
const TIERED_SETTINGS = {
  'remote.log.storage.url': 's3://bucket/cluster',
  'remote.log.manager.task.interval.ms': '1000',
  'remote.log.snapshot.interval.ms': '5000',
  'rlmm.config.remote.log.metadata.topic.num.partitions': '1',
  'rlmm.config.remote.log.metadata.topic.replication.factor': '3',
  'log.retention.check.interval.ms': '1000',
  'log.initial.task.delay.ms': '0',
}

/** Follows the manual's recoveries on three nodes with both roles, under load. None may lose an acknowledged record. */
export const operatorWorkload: Workload = {
  name: 'operator',
  description: 'an operator wipes nodes, restores backups, recovers the quorum and forces elections',
  async run(seed, options = {}) {
    const world = createWorld(`operator ${seed}`, options.logLevel ?? 'warn')
    const plan = drawOperatorPlan(world.random.fork('plan'))
    options.onPlan?.(plan)
    const bucket = plan.isTiered ? new FaultyBucket(world) : undefined
    const cluster = await SimulatedCluster.prepare(world, {
      controllerIds: NODE_IDS,
      brokerIds: NODE_IDS,
      settings: { ...SETTINGS, ...(bucket && TIERED_SETTINGS) },
      features: new Map(plan.hasElr ? [] : [['eligible.leader.replicas.version', 0]]),
      objects: bucket?.connect.bind(bucket),
    })
    try {
      const acknowledged = await world.run(() => new OperatorStory(world, cluster, plan).play(), { limitMs: 900_000 })
      const { traceHash, eventCount, nowMs } = world
      return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: { acknowledged } }
    } finally {
      options.onLog?.(world.log.lines())
    }
  },
}
