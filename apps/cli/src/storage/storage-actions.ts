import { exitCode } from '@ottla/app-kit/exit-code'
import { FeatureError } from '@ottla/broker/format'
import { formatStorage, StorageToolError, storageInfo } from '@ottla/log-tools/storage'
import { DiskError } from '@ottla/platform'
import { FolderUnusableError } from '@ottla/platform/folder-lock'
import { NodeDisk, NodeRandom } from '@ottla/platform/node'
import { StorageError } from '@ottla/storage'
import { FormatError, newUuid } from '@ottla/storage/format'
import { type OutputFormat, printData, printOutcome } from '../output/format.ts'
import { printFeatureDependencies, printVersionMapping } from './features.ts'
import { checkStartable, readStorageSettings } from './read-settings.ts'
import { showTruncated } from './truncated.ts'

/** The flags of `ottla storage format`. */
export interface FormatOptions {
  config: string
  output: OutputFormat
  clusterId: string
  ignoreFormatted?: boolean
  releaseVersion?: string
  feature?: string[]
  addScram?: string[]
  standalone?: boolean
  // `false` for `--no-initial-controllers`, which Commander treats as the negation of `--initial-controllers`.
  initialControllers?: string | false
}

const actions = {
  format,
  info,
  truncated: showTruncated,
  versions: printVersionMapping,
  dependencies: printFeatureDependencies,
  async uuid(output: OutputFormat) {
    const uuid = newUuid(new NodeRandom())
    printOutcome(uuid, { uuid }, output)
  },
}

export type StorageActions = typeof actions

/**
 * Runs a storage action. An error that the user can fix is printed in one line; any other is a bug and keeps its stack.
 */
export async function runStorage(action: (actions: StorageActions) => Promise<void>): Promise<void> {
  try {
    await action(actions)
  } catch (error) {
    const known = [StorageToolError, FolderUnusableError, FormatError, FeatureError, StorageError, DiskError]
    if (!known.some((type) => error instanceof type)) throw error
    process.stderr.write(`ottla: ${(error as Error).message}\n`)
    process.exitCode = exitCode.failed
  }
}

async function format(options: FormatOptions): Promise<void> {
  const settings = readStorageSettings(options.config)
  checkStartable(options.config)
  const { initialControllers, output } = options
  const say = (line: string) => void (output === 'table' ? process.stdout : process.stderr).write(`${line}\n`)
  const outcome = await formatStorage(
    settings,
    {
      clusterId: options.clusterId,
      ignoreFormatted: options.ignoreFormatted ?? false,
      releaseVersion: options.releaseVersion,
      features: options.feature ?? [],
      scram: options.addScram ?? [],
      standalone: options.standalone ?? false,
      noInitialControllers: initialControllers === false,
      initialControllers: typeof initialControllers === 'string' ? initialControllers : undefined,
    },
    { disk: new NodeDisk(), random: new NodeRandom(), nowMs: Date.now(), say },
  )
  printData({ clusterId: options.clusterId, nodeId: settings.nodeId, ...outcome }, output)
}

async function info(config: string, output: OutputFormat): Promise<void> {
  const { text, hasProblems, ...data } = await storageInfo(readStorageSettings(config), new NodeDisk())
  printOutcome(text, data, output)
  if (hasProblems) process.exitCode = exitCode.failed
}
