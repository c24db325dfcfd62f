import { FaultyBucket, SimulatedCluster } from '@ottla/broker/testing'
import type { SeededRandom, World } from '@ottla/platform/simulated'
import { FIRST_DIRECTORY, SECOND_DIRECTORY } from '../checkers/log/log-directories.ts'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { type ClusterPlan, drawClusterPlan, rackOf, withHalfOutages } from './cluster/cluster-plan.ts'
import { ClusterStage } from './cluster/cluster-stage.ts'
import { ClusterStory } from './cluster/cluster-story.ts'
import { createWorld } from './create-world.ts'

/**
 * The `metadata.version` level of Kafka 3.9 (3.9-IV0), which has no eligible leader replicas, no consumer group
 * protocol, and transaction version 0.
 */
const METADATA_VERSION_3_9 = 21

/**
 * Runs several brokers and controllers with a replicated topic and `acks=all` clients. Nodes are killed, stopped and
 * isolated, and lose unflushed data. No acknowledged record may be lost, all consumers must see the same records, and
 * each epoch must have one leader. After the faults, replicas must catch up and be byte-identical. A healthy cluster
 * must fail no operation, and failover must complete in bounded time.
 */
export const clusterWorkload: Workload = {
  name: 'cluster',
  description: 'replicated brokers and their controllers during crashes, data loss and network partitions',
  run: (seed, options) =>
    runCluster(`cluster ${seed}`, seed, options, (random) =>
      withHalfOutages(drawClusterPlan(random, ['3.9', 'newest', 'newest']), random.fork('half outages')),
    ),
}

/** Builds the cluster of a plan, and runs `play` on it. */
export async function runCluster<Plan extends ClusterPlan>(
  worldSeed: string,
  seed: number,
  options: RunOptions | undefined,
  drawPlan: (random: SeededRandom) => Plan,
  play: (stage: ClusterStage, plan: Plan) => Promise<void> = (stage) => new ClusterStory(stage).play(),
): Promise<RunReport> {
  const world = createWorld(worldSeed, options?.logLevel ?? 'warn')
  const plan = drawPlan(world.random.fork('plan'))
  options?.onPlan?.(plan)
  const stage = await prepareStage(world, plan)
  try {
    await world.run(() => play(stage, plan), { limitMs: 1_800_000 })
  } catch (error) {
    if (error instanceof Error) error.message = `${error.message}\nfaults:\n  ${stage.faults.join('\n  ')}`
    throw error
  } finally {
    options?.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  const counts = {
    acknowledged: stage.history.acknowledgedCount,
    faults: stage.faults.length,
    ...stage.bucket?.requestCounts,
    ...stage.counts,
  }
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
}

/** Builds the cluster of a plan. A second cluster in the same world needs its own `identity`. */
export async function prepareStage(
  world: World,
  plan: ClusterPlan,
  identity: { readonly prefix: string; readonly clusterId?: string } = { prefix: 'node' },
): Promise<ClusterStage> {
  const { controllerIds, brokerIds, settings, clocks } = plan
  for (const [id, clock] of clocks) world.node(`${identity.prefix}-${id}`, clock)
  const settingsOf = (id: number) => ({
    'broker.rack': rackOf(id),
    ...plan.brokerSettings?.get(id),
    ...(plan.hasTwoDirectories && brokerIds.includes(id) && { 'log.dirs': `${FIRST_DIRECTORY},${SECOND_DIRECTORY}` }),
  })
  const features = new Map(plan.release === '3.9' ? [['metadata.version', METADATA_VERSION_3_9]] : [])
  const bucket = plan.tieredSettings && new FaultyBucket(world)
  const objects = bucket?.connect.bind(bucket)
  const cluster = await SimulatedCluster.prepare(world, {
    controllerIds,
    brokerIds,
    settings,
    settingsOf,
    features,
    objects,
    ...identity,
  })
  return new ClusterStage(world, plan, cluster, bucket)
}
