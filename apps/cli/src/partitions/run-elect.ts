import type { Client, TopicPartition } from '@ottla/client'
import { partitionName } from '@ottla/operations'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { type OutputFormat, printData } from '../output/format.ts'
import { listIn, partitionIn, readJsonFile, rejectDuplicates } from './json-file.ts'

/** The flags of kafka-leader-election. */
export interface ElectOptions extends ClusterAccess {
  readonly electionType?: 'preferred' | 'unclean'
  readonly topic?: string
  readonly partition?: number
  readonly allTopicPartitions?: boolean
  readonly pathToJsonFile?: string
  readonly output?: OutputFormat
}

/** Runs `ottla partitions elect`, which defaults to a preferred election for all partitions. */
export async function elect(options: ElectOptions): Promise<void> {
  const { electionType = 'preferred', topic, partition, allTopicPartitions, pathToJsonFile } = options
  if ([topic, allTopicPartitions, pathToJsonFile].filter((scope) => scope !== undefined).length > 1) {
    throw new UsageError('give only one of --topic, --all-topic-partitions and --path-to-json-file')
  }
  if ((topic === undefined) !== (partition === undefined))
    throw new UsageError('--topic and --partition must be used together')
  const named = topic === undefined ? undefined : [{ topic, partition: partition! }]
  const partitions = pathToJsonFile === undefined ? named : partitionsIn(pathToJsonFile)
  await withClient(options, (client) => electLeaders(client, electionType, partitions, options.output))
}

async function electLeaders(
  { admin }: Client,
  type: 'preferred' | 'unclean',
  partitions: readonly TopicPartition[] | undefined,
  output: OutputFormat = 'table',
): Promise<void> {
  const say = (text: string) => output === 'table' && process.stdout.write(text)
  const outcomes = await admin.partitions.electLeaders(type, partitions)
  const isNeedless = (one: (typeof outcomes)[number]) => one.error?.errorName === 'ELECTION_NOT_NEEDED'
  const names = (some: typeof outcomes) => some.map(partitionName).join(', ')
  const kind = type.toUpperCase()
  const elected = outcomes.filter(({ error }) => error === undefined)
  if (elected.length > 0) {
    say(`Successfully completed leader election (${kind}) for partitions ${names(elected)}\n`)
  }
  const needless = outcomes.filter(isNeedless)
  if (needless.length > 0) say(`Valid replica already elected for partitions ${names(needless)}\n`)
  const failed = outcomes.filter((one) => one.error !== undefined && !isNeedless(one))
  for (const one of failed) {
    const { errorName, message } = one.error!
    say(`Error completing leader election (${kind}) for partition: ${partitionName(one)}: ${errorName}: ${message}\n`)
  }
  printData(
    outcomes.map(({ topic, partition, error }) => ({ topic, partition, error: error?.errorName ?? null })),
    output,
  )
  if (failed.length > 0) throw new InputError(`${failed.length} replica(s) could not be elected`)
}

function partitionsIn(path: string): TopicPartition[] {
  const partitions = listIn(path, readJsonFile(path), 'partitions').map((item) => partitionIn(path, item))
  if (partitions.length === 0) throw new InputError(`${path} lists no partitions`)
  rejectDuplicates(path, partitions)
  return partitions
}
