import { loadBalancer } from '@ottla/broker/testing'
import type { RunOptions, RunReport, Workload } from '../workload.ts'
import { BalanceStory, drawBalancePlan } from './balance/balance-story.ts'
import { drawModelPlan } from './balance/model-plan.ts'
import { ModelStory } from './balance/model-story.ts'
import { runCluster } from './cluster.ts'
import { createWorld } from './create-world.ts'

/**
 * Runs the balancer in a cluster of complete brokers with clients, under the faults of the `cluster` workload. It must
 * fill an empty broker, replace a dead one and drain a third, lose no record, and then stop moving.
 */
export const balanceWorkload: Workload = {
  name: 'balance',
  description: 'the balancer fills, replaces and drains brokers under the faults of the cluster workload',
  run: (seed, options) =>
    runCluster(`balance ${seed}`, seed, options, drawBalancePlan, (stage) => new BalanceStory(stage).play()),
}

/**
 * Runs the real controller, with its metadata log and its balancer, against a model of brokers that store no records.
 * Every change of a partition is checked. A seed that ends in 999 has 100 brokers and 100,000 partitions.
 */
export const balanceModelWorkload: Workload = {
  name: 'balance-model',
  description: 'the controller and its balancer with modelled brokers; seed 999 has 100,000 partitions',
  run: runModel,
}

async function runModel(seed: number, options: RunOptions = {}): Promise<RunReport> {
  await loadBalancer()
  const world = createWorld(`balance-model ${seed}`, options.logLevel ?? 'warn')
  const plan = drawModelPlan(world.random.fork('plan'), seed % 1_000 === 999)
  options.onPlan?.(plan)
  const story = new ModelStory(world, plan)
  try {
    await world.run(() => story.play(), { limitMs: 36_000_000 })
  } finally {
    options.onLog?.(world.log.lines())
  }
  const { traceHash, eventCount, nowMs } = world
  return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts: story.counts }
}
