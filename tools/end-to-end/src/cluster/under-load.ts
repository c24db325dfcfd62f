import { ThreeNodes, type ThreeNodesOptions } from '@ottla/rig'
import { problemsOf } from './report.ts'
import { type ClusterReport, Workload } from './workload.ts'

/** Timeouts shorter than the defaults, so that a fault of a few seconds causes fencing and ISR changes. */
const SETTINGS = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'replica.lag.time.max.ms': '5000',
  // Restore preferred leaders quickly, so that every node leads a partition when the next fault hits.
  'leader.imbalance.check.interval.seconds': '5',
  'log.segment.bytes': '1048576',
  'offsets.topic.num.partitions': '6',
  'transaction.state.log.num.partitions': '6',
  'group.initial.rebalance.delay.ms': '0',
}

export interface LoadOptions extends Omit<ThreeNodesOptions, 'settings'> {
  /** The replication factor of the test topic and the internal topics. */
  readonly replicationFactor: number
  readonly say: (line: string) => void
}

/** Starts three nodes and the load, runs `trouble`, checks the results and stops all processes. */
export async function underLoad(
  options: LoadOptions,
  trouble: (nodes: ThreeNodes, workload: Workload) => Promise<void>,
): Promise<ClusterReport> {
  const { replicationFactor, say } = options
  const [replicas, minIsr] = [`${replicationFactor}`, `${Math.min(replicationFactor, 2)}`]
  const settings = {
    ...SETTINGS,
    'min.insync.replicas': minIsr,
    'transaction.state.log.min.isr': minIsr,
    'offsets.topic.replication.factor': replicas,
    'transaction.state.log.replication.factor': replicas,
  }
  const nodes = await ThreeNodes.launch({ ...options, settings })
  const workload = new Workload(nodes)
  try {
    await workload.start(replicationFactor)
    await trouble(nodes, workload)
    const report = await workload.finish()
    if (problemsOf(report).length > 0) say(nodes.output)
    return report
  } catch (cause) {
    // The clients can take minutes to give up their requests, and only then is the error printed.
    say(`failed: ${cause}`)
    throw new Error([...workload.history.failures, 'the nodes printed last:', nodes.output].join('\n'), { cause })
  } finally {
    await nodes.dispose()
    await workload.dispose()
  }
}
