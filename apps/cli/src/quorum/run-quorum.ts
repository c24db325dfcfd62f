import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { readDirectoryId, StorageToolError } from '@ottla/log-tools/storage'
import { NodeDisk } from '@ottla/platform/node'
import { type QuorumAccess, withAnyAdmin, withQuorum } from '../connection/controller-access.ts'
import { fromController, impatient } from '../connection/partial-results.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { type OutputFormat, printData, printOutcome } from '../output/format.ts'
import { readStorageSettings } from '../storage/read-settings.ts'
import { endpointText, replicationRows, replicationText, statusText } from './quorum-text.ts'

export interface DescribeOptions extends QuorumAccess {
  readonly status?: boolean
  readonly replication?: boolean
  readonly humanReadable?: boolean
  readonly output: OutputFormat
}

export interface AddOptions extends QuorumAccess {
  readonly config?: string
  readonly dryRun?: boolean
  readonly output?: OutputFormat
}

export interface RemoveOptions extends QuorumAccess {
  readonly controllerId: number
  readonly controllerDirectoryId: string
  readonly unregister?: boolean
  readonly dryRun?: boolean
  readonly output?: OutputFormat
}

export const quorumActions = { describe, add, remove }
export type QuorumActions = typeof quorumActions

async function describe(options: DescribeOptions): Promise<void> {
  const { status, replication, humanReadable, output } = options
  if (status && replication) {
    throw new UsageError('Only one of --status or --replication should be specified with describe sub-command')
  }
  if (humanReadable && !replication) {
    throw new UsageError('The option --human-readable is only supported along with --replication')
  }
  await withQuorum(impatient(options), async ({ clusterId, admin }) => {
    const description = await fromController('the state of the quorum', admin.describe())
    if (output !== 'table') {
      const value = replication ? replicationRows(description) : { clusterId, ...description }
      printData(value, output)
      return
    }
    const nowMs = humanReadable ? Date.now() : undefined
    process.stdout.write(
      replication ? replicationText(replicationRows(description), nowMs) : statusText(clusterId, description),
    )
  })
}

/**
 * Adds a voter. Its id and endpoint come from its settings file, and its directory id from its formatted metadata
 * directory.
 */
async function add({ config, dryRun = false, output, ...access }: AddOptions): Promise<void> {
  const file = config ?? access.commandConfig
  if (file === undefined) {
    throw new UsageError(
      'You must supply the configuration file of the controller you are adding when using add-controller: --config',
    )
  }
  const { voter, endpoint } = await controllerIn(file)
  const endpoints = [endpoint]
  const where = endpoints.map(({ name, host, port }) => endpointText(name, host, port)).join(', ')
  const what = `controller ${voter.id} with directory id ${voter.directoryId} and endpoints: ${where}`
  const data = { action: 'add', controller: voter.id, directoryId: voter.directoryId, dryRun }
  if (dryRun) return printOutcome(`DRY RUN of adding ${what}`, data, output)
  const { commandConfig, ...others } = access
  // As in Kafka, one file may both identify the controller and hold the client's security settings.
  const hasLogin = commandConfig !== undefined && readSettingsFile(commandConfig).entries.has('security.protocol')
  await withQuorum({ ...others, ...(hasLogin ? { commandConfig } : {}) }, ({ admin }) =>
    admin.addVoter(voter, endpoints),
  )
  printOutcome(`Added ${what}`, data, output)
}

async function remove({
  controllerId,
  controllerDirectoryId,
  unregister = false,
  dryRun = false,
  output,
  ...access
}: RemoveOptions): Promise<void> {
  if (!/^[A-Za-z0-9_-]{22}$/.test(controllerDirectoryId)) {
    throw new UsageError(`--controller-directory-id: '${controllerDirectoryId}' is not an id of 22 characters`)
  }
  // Kafka 4.3's tool prints two spaces here. Keep them, because scripts may match the line.
  const what = `${unregister ? '' : ' '}KRaft controller ${controllerId} with directory id ${controllerDirectoryId}`
  const data = {
    action: 'remove',
    controller: controllerId,
    directoryId: controllerDirectoryId,
    dryRun,
    ...(unregister && { unregister }),
  }
  const also = (verb: string) => (unregister ? `\n${verb} KRaft controller ${controllerId}` : '')
  if (dryRun) return printOutcome(`DRY RUN of removing ${what}${also('DRY RUN of unregistering')}`, data, output)
  await withQuorum(access, ({ admin }) => admin.removeVoter({ id: controllerId, directoryId: controllerDirectoryId }))
  if (unregister) {
    await withAnyAdmin(access, (admin) => admin.cluster.unregisterController(controllerId)).catch((cause: Error) => {
      throw new InputError(
        `controller ${controllerId} is no longer a voter, but is still registered: ${cause.message}\nRun kafka-cluster unregister-controller --id ${controllerId}`,
        { cause },
      )
    })
  }
  printOutcome(`Removed ${what}${also('Unregistered')}`, data, output)
}

async function controllerIn(file: string) {
  try {
    const { nodeId, isController, metadataLogDir, controllerEndpoint } = readStorageSettings(file)
    if (!isController) throw new InputError(`${file}: process.roles has no controller`)
    if (controllerEndpoint === undefined) {
      throw new InputError(`${file}: listeners and controller.listener.names do not define a controller endpoint`)
    }
    const directoryId = await readDirectoryId(new NodeDisk(), metadataLogDir)
    if (directoryId === undefined) {
      throw new InputError(`${metadataLogDir} has no directory id: format it with ottla storage format`)
    }
    const { listenerName: name, host, port } = controllerEndpoint
    return { voter: { id: nodeId, directoryId }, endpoint: { name, host, port } }
  } catch (error) {
    if (error instanceof StorageToolError) throw new InputError(`${file}: ${error.message}`, { cause: error })
    throw error
  }
}
