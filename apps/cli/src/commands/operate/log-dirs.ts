import { exitCode } from '@ottla/app-kit/exit-code'
import type { Client, LogDirectory } from '@ottla/client'
import { topicPartitions } from '@ottla/operations'
import { pushAll } from '@ottla/platform'
import { Command, Option } from 'commander'
import { brokerOption, chosenBrokers } from '../../cluster/broker-option.ts'
import { accessOptions, type ClusterAccess, withClient } from '../../connection/cluster-access.ts'
import { impatient } from '../../connection/partial-results.ts'
import { explain } from '../../errors/report.ts'
import { collectValues } from '../../flags/value-parsers.ts'
import { bytesText } from '../../output/amounts.ts'
import { type OutputFormat, outputOption, printData, printRows } from '../../output/format.ts'
import { printNotice } from '../../output/status-line.ts'

interface LogDirsOptions extends ClusterAccess {
  readonly broker?: readonly number[]
  readonly topic?: readonly string[]
  readonly by: 'directory' | 'topic' | 'partition'
  readonly output: OutputFormat
}

type Directory = LogDirectory & { readonly broker: number }

/** `ottla log-dirs` */
export function logDirsCommand(): Command {
  return accessOptions(new Command('log-dirs').description('Show the disk usage of brokers, topics and partitions.'))
    .addOption(brokerOption())
    .option('--topic <topic>', 'only this topic; can be repeated', collectValues)
    .addOption(
      new Option(
        '--by <unit>',
        'print one row per directory, topic or partition; topics and partitions are sorted largest first',
      )
        .choices(['directory', 'topic', 'partition'])
        .default('directory'),
    )
    .addOption(outputOption())
    .action((options: LogDirsOptions) =>
      withClient(impatient(options), async (client) =>
        printSized(rowsOf[options.by](await directoriesOf(client, options)), options.output),
      ),
    )
}

/**
 * Describes the log directories. A failed broker or directory is reported and sets the exit code, but does not hide the
 * others.
 */
async function directoriesOf(client: Client, { broker, topic }: LogDirsOptions): Promise<Directory[]> {
  const partitions = topic && topicPartitions(await client.admin.topics.metadata(topic))
  const fail = (where: string, error: unknown) => {
    printNotice(`ottla: ${where}: ${explain(error).text}`)
    process.exitCode = exitCode.failed
  }
  const directories: Directory[] = []
  for (const outcome of await client.admin.logDirs.describe(chosenBrokers(client, broker), partitions)) {
    if (outcome.error !== undefined) fail(`broker ${outcome.brokerId}`, outcome.error)
    else
      pushAll(
        directories,
        outcome.directories.map((directory) => ({ ...directory, broker: outcome.brokerId })),
      )
  }
  for (const { broker, path, error } of directories) if (error !== undefined) fail(`${path} of broker ${broker}`, error)
  return directories
}

const sizeOf = (replicas: readonly { readonly sizeBytes: number }[]) =>
  replicas.reduce((sum, one) => sum + one.sizeBytes, 0)
const largestFirst = (one: { sizeBytes: number }, other: { sizeBytes: number }) => other.sizeBytes - one.sizeBytes

const rowsOf: Record<LogDirsOptions['by'], (directories: readonly Directory[]) => object[]> = {
  directory: (directories) =>
    directories.map(({ broker, path, replicas, usableBytes = null, totalBytes = null, error }) => ({
      broker,
      path,
      replicas: replicas.length,
      sizeBytes: sizeOf(replicas),
      freeBytes: usableBytes,
      diskBytes: totalBytes,
      error: error?.errorName ?? null,
    })),
  topic: (directories) => {
    const rows = new Map<string, { topic: string; replicas: number; sizeBytes: number }>()
    for (const { topic, sizeBytes } of directories.flatMap(({ replicas }) => replicas)) {
      const before = rows.get(topic) ?? { replicas: 0, sizeBytes: 0 }
      rows.set(topic, { topic, replicas: before.replicas + 1, sizeBytes: before.sizeBytes + sizeBytes })
    }
    return [...rows.values()].sort(largestFirst)
  },
  partition: (directories) =>
    directories
      .flatMap(({ broker, path, replicas }) =>
        replicas.map(({ topic, partition, sizeBytes, offsetLag, isFuture }) => ({
          topic,
          partition,
          broker,
          path,
          sizeBytes,
          offsetLag,
          isFuture,
        })),
      )
      .sort(largestFirst),
}

/** Prints sizes in bytes for machine-readable formats, and with units in a table. */
function printSized(rows: readonly object[], output: OutputFormat): void {
  printData(rows, output)
  if (output !== 'table') return
  const withUnit = ([name, value]: [string, unknown]) =>
    name.endsWith('Bytes')
      ? [name.replace('Bytes', ''), typeof value === 'number' ? bytesText(value) : value]
      : [name, value]
  const shown: Record<string, unknown>[] = rows.map((row) => Object.fromEntries(Object.entries(row).map(withUnit)))
  if (shown[0] !== undefined) printRows(shown, Object.keys(shown[0]), output)
  // After a failure, an empty list says nothing.
  else if (!process.exitCode) printNotice('these brokers store no partitions')
}
