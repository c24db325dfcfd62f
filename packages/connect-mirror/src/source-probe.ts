import type { SourceContext } from '@ottla/connect'
import { probeBrokers } from '@ottla/connect/internal/probe-brokers'
import { messageOf, pause } from '@ottla/connect/parts'
import type { Flow } from './flow.ts'

const PROBE_EVERY_MS = 3_000

/** Shows an outage of the source cluster in a task's status. A consumer returns no records then, as it does for an idle topic. */
export async function probeSource(flow: Flow, context: SourceContext): Promise<void> {
  const { clock, signal, aliases } = flow
  const client = flow.client('source', 'consumer')
  let hasFailed = false
  for (;;) {
    await pause(clock, PROBE_EVERY_MS, signal)
    if (signal.aborted || client.cluster.isClosed) return
    const problem = await probeBrokers(client, clock).then(() => undefined, messageOf)
    // One failure can be that of a single broker.
    context.reportWait?.(hasFailed && problem ? `cannot read from the cluster ${aliases.source}: ${problem}` : null)
    hasFailed = problem !== undefined
  }
}
