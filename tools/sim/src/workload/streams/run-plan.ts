import { SimulatedBroker } from '@ottla/broker/testing'
import type { World } from '@ottla/platform/simulated'
import type { RunOptions, RunReport } from '../../workload.ts'
import type { InstanceParts } from './streams-instance.ts'
import { SESSION_TIMEOUT_MS, type StreamsPlan } from './streams-plan.ts'

/** Prepares a broker for a plan, and plays it until its end or the first violation. */
export async function runPlan(
  { seed, world, plan }: { readonly seed: number; readonly world: World; readonly plan: StreamsPlan },
  options: RunOptions,
  play: (broker: SimulatedBroker, parts: InstanceParts) => Promise<RunReport['counts']>,
): Promise<RunReport> {
  options.onPlan?.(plan)
  const broker = await SimulatedBroker.prepare(world, {
    settings: {
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'group.initial.rebalance.delay.ms': '50',
      'group.streams.initial.rebalance.delay.ms': '50',
      'group.streams.min.session.timeout.ms': `${SESSION_TIMEOUT_MS}`,
      'group.streams.session.timeout.ms': `${SESSION_TIMEOUT_MS}`,
      'group.streams.min.heartbeat.interval.ms': '1000',
      'group.streams.heartbeat.interval.ms': '1000',
      'group.streams.num.standby.replicas': `${plan.settings.numStandbyReplicas}`,
      'group.streams.acceptable.recovery.lag': `${plan.settings.acceptableRecoveryLag}`,
      'log.cleaner.backoff.ms': '2000',
    },
  })
  const bootstrapServers = `${broker.node.name}:${broker.port}`
  const untilViolation = () =>
    new Promise<RunReport['counts']>((resolve, onViolation) => {
      play(broker, { world, plan, bootstrapServers, onViolation }).then(resolve, onViolation)
    })
  try {
    const counts = await world.run(untilViolation, { limitMs: 1_800_000 })
    const { traceHash, eventCount, nowMs } = world
    return { seed, traceHash, eventCount, virtualMs: Math.round(nowMs), counts }
  } finally {
    options.onLog?.(world.log.lines())
  }
}
