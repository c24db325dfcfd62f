import { existsSync } from 'node:fs'
import { createProcessLogger } from '@ottla/app-kit/log-level'
import { type QuorumRecovery, recoverQuorum, StorageToolError } from '@ottla/log-tools/storage'
import { MetricRegistry } from '@ottla/platform'
import { FolderLock } from '@ottla/platform/folder-lock'
import { nodePlatform } from '@ottla/platform/node'
import { type OutputFormat, printOutcome, tableOf } from '../output/format.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { readStorageSettings } from './read-settings.ts'

export interface RecoverOptions extends ConfirmOptions {
  readonly config: string
  readonly from?: string[]
  readonly output: OutputFormat
}

/** Runs `ottla quorum recover`. */
export async function recover(options: RecoverOptions): Promise<void> {
  const { from = [], output, dryRun = false } = options
  const settings = readStorageSettings(options.config)
  const { nodeId, metadataLogDir } = settings
  if (!existsSync(`${metadataLogDir}/meta.properties`)) {
    throw new StorageToolError(
      `${metadataLogDir} is not formatted; run ottla storage format with the cluster's id first`,
    )
  }
  requireStopped([metadataLogDir, ...from])
  const platform = nodePlatform({ logger: createProcessLogger(), metrics: new MetricRegistry() })
  const plan = await recoverQuorum(settings, { from, isDryRun: true }, platform)
  if (output === 'table') process.stdout.write(tableOf(plan.logs, ['directory', 'nodeId', 'epoch', 'offset', 'isUsed']))
  const log = plan.copiedFrom === null ? 'its own metadata log' : `the metadata log in ${plan.copiedFrom}`
  const action = `restart the quorum from controller ${nodeId} with ${log}${plan.isDynamic ? ', as the only voter' : ''}`
  if (await isConfirmed(options, action, 'refuse')) {
    const lock = FolderLock.take(metadataLogDir)
    await recoverQuorum(settings, { from, isDryRun: false }, platform).finally(() => lock.release())
  }
  printOutcome(
    `${dryRun ? 'Afterwards' : 'Done. Next'}:\n${nextSteps(plan, nodeId).join('\n')}`,
    { ...plan, dryRun },
    output,
  )
}

/** Throws if a node is running on one of the directories. */
export function requireStopped(directories: readonly string[]): void {
  for (const directory of directories) {
    const holder = FolderLock.holder(directory)
    if (holder !== undefined)
      throw new StorageToolError(`${directory} is in use by process ${holder}; stop that node first`)
  }
}

function nextSteps({ isDynamic, clusterId, otherVoterIds }: QuorumRecovery, nodeId: number): string[] {
  const format = `ottla storage format --ignore-formatted -t ${clusterId} -c server.properties`
  if (otherVoterIds.length === 0) return [`Start controller ${nodeId}, and then the brokers.`]
  const count = Math.floor((otherVoterIds.length + 1) / 2)
  return [
    `1. Start controller ${nodeId}.`,
    isDynamic
      ? `2. Format each lost controller with ${format} --no-initial-controllers, start it, and run ottla quorum add-controller.`
      : `2. Format the lost controllers with ${format}. Start only ${count} of them until the quorum has a leader.`,
    '3. Look for partitions without a leader: ottla partitions elect --election-type unclean --dry-run',
  ]
}
