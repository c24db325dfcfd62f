import { exitCode } from '@ottla/app-kit/exit-code'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { chooseFeatures, formatCluster } from '@ottla/broker/format'
import { FolderLock } from '@ottla/platform/folder-lock'
import { NodeClock, NodeDisk, NodeRandom } from '@ottla/platform/node'
import { isAnyFormatted } from '@ottla/storage/format'
import { InputError } from '../errors/report.ts'
import { launchBroker, type Member } from '../node/broker-process.ts'
import { BrokerProcesses } from '../node/broker-processes.ts'
import { brokerIds, type DevCluster } from './dev-cluster.ts'
import { DevCompanions } from './dev-companions.ts'
import { DevFolder } from './dev-folder.ts'

/** The message with which the supervisor reports the outcome of its start to `ottla dev up`. */
export interface FromCluster {
  readonly failure?: string
}

/** Runs `ottla dev run`, which supervises the cluster's brokers until it receives a signal. */
export async function superviseCluster({ folder: path }: { readonly folder?: string }): Promise<void> {
  const folder = new DevFolder(path)
  const cluster = folder.readCluster()
  if (cluster === undefined) throw new InputError('there is no cluster yet: ottla dev up creates one')
  const lock = FolderLock.take(folder.path)
  const logger = createProcessLogger({ level: 'info', format: 'plain' })
  const clock = new NodeClock()
  const processes = new BrokerProcesses({
    clock,
    logger,
    launch: (member) => launchBroker(process.argv[1]!, member, logger),
    onChange: (states) => folder.saveStates(states),
    onAllFailed: () => isStarted && end(exitCode.failed),
  })
  const companions = new DevCompanions()
  let isStarted = false
  let isEnding = false
  const end = (code: number) => {
    if (isEnding) return
    isEnding = true
    const stopped = companions
      .stop()
      .finally(() => processes.stop())
      .then(() => lock.release())
    stopped.then(
      () => process.exit(code),
      (error: unknown) => {
        logger.error({ error }, 'did not stop cleanly')
        process.exit(exitCode.failed)
      },
    )
  }
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) {
    process.on(signal, () => {
      logger.info({ signal }, 'stopping')
      end(exitCode.done)
    })
  }
  try {
    await processes.start(await membersOf(folder, cluster))
    await companions.start(cluster, folder.dataOf(1), logger)
    isStarted = true
    notifyParent({})
  } catch (error) {
    if (!isEnding) notifyParent({ failure: (error as Error).message })
    end(exitCode.failed)
  }
}

function notifyParent(message: FromCluster): void {
  // Send errors are ignored, so that closing the terminal of `dev up` does not stop the cluster.
  if (process.connected) process.send?.(message, undefined, undefined, () => {})
}

async function membersOf(folder: DevFolder, cluster: DevCluster): Promise<Member[]> {
  const disk = new NodeDisk()
  const members: Member[] = []
  for (const id of brokerIds(cluster)) {
    const file = folder.writeProperties(cluster, id)
    const directories = [folder.dataOf(id)]
    if (!(await isAnyFormatted(disk, directories))) {
      await formatCluster({
        disk,
        random: new NodeRandom(),
        nowMs: Date.now(),
        directories,
        nodeId: id,
        clusterId: cluster.clusterId,
        formatted: 'refuse',
        features: chooseFeatures({ release: undefined, features: new Map() }).levels,
      })
    }
    members.push({ id, isController: id <= cluster.controllerCount, args: [file] })
  }
  return members
}
