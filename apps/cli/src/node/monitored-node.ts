import type { Health } from '@ottla/broker'
import type { Clock } from '@ottla/platform'
import type { Monitored } from 'ottla-broker/metrics-server'
import type { BrokerProcesses } from './broker-processes.ts'
import { mergeMetrics } from './merged-metrics.ts'

/**
 * Combines the metrics and health of a node's brokers for one monitoring address. The node is ready when all brokers
 * are.
 */
export function monitoredNode(processes: BrokerProcesses, isStarted: () => boolean): Monitored {
  async function askAll(subject: 'health' | 'syncHealth'): Promise<Health> {
    if (!isStarted()) return { isReady: false, reasons: ['the node is starting'] }
    const ofEach = processes.states.map(async ({ id, state }) => {
      const health = (await processes.ask(id, { subject })) as Health | undefined
      return (health?.reasons ?? [`no response; its state is ${state}`]).map((reason) => `broker ${id}: ${reason}`)
    })
    const reasons = (await Promise.all(ofEach)).flat()
    return { isReady: reasons.length === 0, reasons }
  }

  return {
    metrics: async () => mergeMetrics(await processes.metrics()),
    health: () => askAll('health'),
    syncHealth: () => askAll('syncHealth'),
    jolokia: (request, brokerId = processes.states[0]?.id ?? -1) =>
      processes.ask(brokerId, { subject: 'jolokia', request }),
  }
}

const IN_SYNC_TIMEOUT_MS = 600_000
const POLL_MS = 500

/** Waits until a restarted broker has caught up. It asks the process itself, because a client would need a login. */
export async function untilInSync(processes: BrokerProcesses, id: number, clock: Clock): Promise<void> {
  const deadlineMs = clock.monotonicMs() + IN_SYNC_TIMEOUT_MS
  for (;;) {
    const health = (await processes.ask(id, { subject: 'syncHealth' })) as Health | undefined
    if (health?.isReady) return
    if (clock.monotonicMs() > deadlineMs) {
      const reasons = health?.reasons.join('; ') ?? 'it does not respond'
      throw new Error(`broker ${id} is not in sync after ${IN_SYNC_TIMEOUT_MS / 1000} s: ${reasons}`)
    }
    await clock.sleep(POLL_MS)
  }
}
