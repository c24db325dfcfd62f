import type { TopicPartition } from '@ottla/client'
import { partitionName } from '@ottla/operations'
import type { KafkaError } from '@ottla/protocol'
import { type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { fromController } from '../connection/partial-results.ts'
import { printDenials } from '../errors/denials.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { type OutputFormat, printData, printRows, tableOf } from '../output/format.ts'
import { type ConfirmOptions, isConfirmed } from '../prompts/confirm.ts'
import { CANDIDATE_COLUMNS, ELECTED, electBroker, previewElection } from './election-preview.ts'
import { listIn, partitionIn, readJsonFile, rejectDuplicates } from './json-file.ts'

const AFTER_UNCLEAN_ELECTION =
  "warning: a group whose offset is past a new leader's log end may skip new records, and a transaction may have lost " +
  'its end. Before producers resume, check "ottla groups describe" and "ottla transactions find-hanging --max-transaction-timeout 0"\n'

/** The flags of kafka-leader-election. */
export interface ElectOptions extends ClusterAccess {
  readonly electionType?: 'preferred' | 'unclean'
  readonly topic?: string
  readonly partition?: number
  readonly allTopicPartitions?: boolean
  readonly pathToJsonFile?: string
  readonly output?: OutputFormat
}

/** Runs an election without asking, as kafka-leader-election does. The default is a preferred one for all partitions. */
export async function elect(options: ElectOptions): Promise<void> {
  const { electionType = 'preferred', output } = options
  const partitions = selectPartitions(options)
  await withClient(options, async ({ admin }) =>
    report(await admin.partitions.electLeaders(electionType, partitions), electionType, output),
  )
}

/** Runs an unclean election, after showing what each replica holds and would lose. */
export async function electUnclean(
  options: ElectOptions & ConfirmOptions & { readonly leader?: number },
): Promise<void> {
  const { leader, dryRun, output = 'table' } = options
  const partitions = selectPartitions(options)
  await withClient(options, async (client) => {
    const candidates = await fromController('the state of the replicas', previewElection(client, partitions, leader))
    if (candidates === undefined) {
      const limit =
        'the controller runs Apache Kafka or an earlier Ottla, which elects the first live replica without comparing logs'
      if (leader !== undefined) throw new InputError(`--leader cannot be used: ${limit}`)
      process.stderr.write(`warning: ${limit}\n`)
    } else if (dryRun) printRows(candidates, CANDIDATE_COLUMNS, output)
    else if (candidates.length > 0) process.stderr.write(tableOf(candidates, CANDIDATE_COLUMNS))
    if (!(await isConfirmed(options, describeElection(candidates, partitions !== undefined, leader)))) return
    const outcomes = await (leader === undefined
      ? client.admin.partitions.electLeaders('unclean', partitions)
      : electBroker(client, partitions, leader))
    if (outcomes.some(({ error }) => error === undefined)) process.stderr.write(AFTER_UNCLEAN_ELECTION)
    report(outcomes, 'unclean', output)
  })
}

function describeElection(candidates: readonly { outcome: string }[] | undefined, isNamed: boolean, leader?: number) {
  if (candidates?.length === 0) return `elect nobody: no ${isNamed ? 'such ' : ''}partition lacks a leader`
  if (candidates?.every(({ outcome }) => outcome !== ELECTED)) {
    return `elect nobody: ${leader === undefined ? 'no replica can lead' : `broker ${leader} has no live replica`}`
  }
  return 'elect out-of-sync leaders and lose the records that they lack'
}

function selectPartitions(options: ElectOptions): TopicPartition[] | undefined {
  const { topic, partition, allTopicPartitions, pathToJsonFile } = options
  if ([topic, allTopicPartitions, pathToJsonFile].filter((scope) => scope !== undefined).length > 1) {
    throw new UsageError('give only one of --topic, --all-topic-partitions and --path-to-json-file')
  }
  if ((topic === undefined) !== (partition === undefined))
    throw new UsageError('--topic and --partition must be used together')
  const named = topic === undefined ? undefined : [{ topic, partition: partition! }]
  return pathToJsonFile === undefined ? named : partitionsIn(pathToJsonFile)
}

function report(
  outcomes: readonly (TopicPartition & { readonly error?: KafkaError | undefined })[],
  type: 'preferred' | 'unclean',
  output: OutputFormat = 'table',
): void {
  const say = (text: string) => output === 'table' && process.stdout.write(text)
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
  printDenials(failed)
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
