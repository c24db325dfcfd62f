import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@ottla/client'
import { checkDrain, describeBalancer, endDrain, startDrain } from '@ottla/operations'
import { KafkaError } from '@ottla/protocol'
import { withClient } from '../connection/cluster-access.ts'
import { InputError } from '../errors/user-errors.ts'
import { counted } from '../output/amounts.ts'
import { printData } from '../output/format.ts'
import { printable } from '../output/printable.ts'
import { printNotice } from '../output/status-line.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { formatRemainder } from './run-balancer.ts'
import type { ClusterOptions } from './run-cluster.ts'

export interface DrainOptions extends ClusterOptions, ConfirmOptions {
  readonly wait?: boolean
  readonly cancel?: boolean
}

const POLL_MS = 500

export function drainBroker(id: number, options: DrainOptions): Promise<void> {
  return withClient(options, async (client) => {
    if (options.cancel) return cancelDrain(client, id, options)
    const action = `move ${counted(await checkDrain(client, id), 'replica')} away from broker ${id}`
    if (!(await isConfirmed(options, action))) return printData({ dryRun: true, action }, options.output)
    await startDrain(client, id)
    if (options.wait === false) printNotice(`draining broker ${id}; 'ottla cluster balancer' shows the progress`)
    else await awaitDrain(client, id)
    printData({ broker: id, drained: options.wait !== false }, options.output)
  })
}

/** Each step finds out from the cluster whether it is needed, so an interrupted command can simply be repeated. */
export function decommissionBroker(id: number, options: DrainOptions): Promise<void> {
  return withClient(options, async (client) => {
    const action = `move ${counted(await checkDrain(client, id), 'replica')} away from broker ${id} and unregister it`
    await checkRemoval(client, id)
    if (!(await isConfirmed(options, action, 'refuse'))) return printData({ dryRun: true, action }, options.output)
    await startDrain(client, id)
    await awaitDrain(client, id)
    for (let isFirst = true; !(await tryUnregister(client, id)); isFirst = false) {
      if (isFirst) printNotice(`stop broker ${id} now; it is unregistered as soon as it has stopped`)
      await sleep(POLL_MS)
    }
    await endDrain(client, id)
    printNotice(`decommissioned broker ${id}`)
    printData({ broker: id, drained: true, unregistered: true }, options.output)
  })
}

/** Finds the obstacles to unregistering a broker before its replicas are moved and the operator has stopped it. */
async function checkRemoval({ admin }: Client, id: number): Promise<void> {
  const { brokers, authorizedOperations } = await admin.cluster.describe({ includeAuthorizedOperations: true })
  if (authorizedOperations?.includes('alter') === false) {
    throw new KafkaError('CLUSTER_AUTHORIZATION_FAILED', 'this needs the ALTER permission on the cluster')
  }
  if (brokers.every((broker) => broker.id === id)) {
    throw new InputError(`broker ${id} is the only broker that is running; add another one first`)
  }
  const { voters } = await admin.quorum.describe()
  if (!voters.some((voter) => voter.id === id)) return
  const role = voters.length === 1 ? 'the only controller' : `one of the ${voters.length} controllers`
  printNotice(
    `warning: node ${id} is also ${role}; remove it from the quorum before you stop it, or restart it with process.roles=controller`,
  )
}

async function cancelDrain(client: Client, id: number, options: DrainOptions): Promise<void> {
  const { drains } = await describeBalancer(client)
  if (!drains.some(({ brokerId }) => brokerId === id)) throw new InputError(`broker ${id} is not being drained`)
  const action = `let broker ${id} receive replicas again`
  if (!(await isConfirmed(options, action))) return printData({ dryRun: true, action }, options.output)
  await endDrain(client, id)
  printNotice(`broker ${id} may receive replicas again`)
  printData({ broker: id, cancelled: true }, options.output)
}

/** Prints the progress until the broker has no replicas. Throws if the drain cannot continue without the operator. */
async function awaitDrain(client: Client, id: number): Promise<void> {
  printNotice(`draining broker ${id}; the controller continues if you interrupt this command`)
  for (let lastCount = -1; ; await sleep(POLL_MS)) {
    const { state, drains, obstacles, blockedCount } = await describeBalancer(client)
    const drain = drains.find(({ brokerId }) => brokerId === id)
    if (drain === undefined) throw new InputError(`the drain of broker ${id} was cancelled`)
    if (drain.replicaCount === 0) return printNotice(`broker ${id} has no replicas`)
    const progress = `broker ${id}: ${formatRemainder(drain)}`
    if (state === 'paused') {
      throw new InputError(`${progress}, but the balancer is paused; run 'ottla cluster balancer resume'`)
    }
    if (state === 'waiting' && blockedCount > 0) {
      const next = `The drain continues when that changes. To end it, run 'ottla cluster drain ${id} --cancel'.`
      throw new InputError([`${progress}:`, ...obstacles.map((line) => printable(line)), next].join('\n'))
    }
    if (drain.replicaCount !== lastCount) printNotice(progress)
    lastCount = drain.replicaCount
  }
}

/** Returns false while the broker still runs. */
async function tryUnregister({ admin }: Client, id: number): Promise<boolean> {
  const { brokers } = await admin.cluster.describe({ includeFencedBrokers: true })
  const broker = brokers.find((one) => one.id === id)
  if (broker === undefined) return true
  if (!broker.isFenced) return false
  try {
    await admin.cluster.unregisterBroker(id)
    return true
  } catch (error) {
    // The controller rejects the request while a fenced broker still sends heartbeats.
    if (error instanceof KafkaError && error.errorName === 'INVALID_REQUEST') return false
    throw error
  }
}
