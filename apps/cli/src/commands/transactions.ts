import type { PartitionName } from '@ottla/client'
import { findHangingTransactions, listAtCoordinators, requireLeader, transactionProducerAt } from '@ottla/operations'
import { Command } from 'commander'
import { accessOptions, type ClusterAccess, withClient } from '../connection/cluster-access.ts'
import { impatient, reportGap } from '../connection/partial-results.ts'
import { UsageError } from '../errors/report.ts'
import { type AmountParsers, integerAtLeast, WITH_UNITS } from '../flags/value-parsers.ts'
import { type OutputFormat, outputOption, printData, printRows } from '../output/format.ts'
import { type ConfirmOptions, confirmOptions, isConfirmed } from '../prompts/confirm.ts'

interface Common extends ClusterAccess {
  output: OutputFormat
  /** Set by `kafka-transactions` to print tables in Kafka's layout. */
  print?: typeof printRows
}

const MINUTE_MS = 60_000
/** The default of `transaction.max.timeout.ms`. */
const TIMEOUT_MAX_MINUTES = 15

/** `ottla transactions list|describe|describe-producers|abort|find-hanging`, with the flags of Kafka's own tool (KIP-664). */
export function transactionsCommand(amounts = WITH_UNITS): Command {
  const transactions = new Command('transactions').description('Inspect transactions, and find and abort hanging ones.')
  const add = (name: string, description: string) => accessOptions(transactions.command(name).description(description))
  const partition = (command: Command) =>
    command
      .requiredOption('--topic <topic>', 'the topic')
      .requiredOption('--partition <number>', 'the partition', integerAtLeast('--partition'))

  add('list', 'List the transactional ids of all coordinators.')
    .option(
      '--duration-filter <ms>',
      'only transactions running for longer than this; a negative value lists all',
      signedDuration('--duration-filter', amounts),
    )
    .option('--transactional-id-pattern <regex>', 'only ids that fully match this RE2 regular expression')
    .addOption(outputOption())
    .action(list)

  add('describe', "Show the coordinator's state for a transactional id.")
    .requiredOption('--transactional-id <id>', 'the transactional id')
    .addOption(outputOption())
    .action(describe)

  partition(add('describe-producers', 'Show the producer state of a partition.'))
    .option('--broker-id <id>', 'query this replica instead of the leader', integerAtLeast('--broker-id'))
    .addOption(outputOption())
    .action(describeProducers)

  confirmOptions(partition(add('abort', 'Abort a hanging transaction in one partition, bypassing its coordinator.')))
    .option('--start-offset <offset>', 'the first offset of the transaction', integerAtLeast('--start-offset'))
    .option(
      '--producer-id <id>',
      'the producer id; use with both epochs instead of --start-offset',
      integerAtLeast('--producer-id'),
    )
    .option('--producer-epoch <epoch>', 'the producer epoch', integerAtLeast('--producer-epoch'))
    .option('--coordinator-epoch <epoch>', 'the coordinator epoch', integerAtLeast('--coordinator-epoch'))
    .addOption(outputOption())
    .action(abort)

  add('find-hanging', 'Find transactions that are open in a partition but unknown to their coordinator.')
    .option('--broker-id <id>', 'only in partitions of this broker', integerAtLeast('--broker-id'))
    .option(
      '--max-transaction-timeout <minutes>',
      'skip producers that have written within this time',
      integerAtLeast('--max-transaction-timeout'),
      TIMEOUT_MAX_MINUTES,
    )
    .option('--topic <topic>', 'only in this topic')
    .option('--partition <number>', 'only in this partition of the topic', integerAtLeast('--partition'))
    .addOption(outputOption())
    .action(findHanging)
  return transactions
}

function printerOf({ print }: Common): typeof printRows {
  return print ?? printRows
}

async function list(options: Common & { durationFilter?: number; transactionalIdPattern?: string }): Promise<void> {
  const { durationFilter: durationMs, transactionalIdPattern: pattern } = options
  await withClient(impatient(options), async (client) => {
    const listAt = (brokerId: number) =>
      client.admin.transactions.list({
        brokerIds: [brokerId],
        ...(durationMs !== undefined && durationMs >= 0 && { durationMs }),
        ...(pattern !== undefined && { pattern }),
      })
    const found = await listAtCoordinators(client.admin, 'transactions', listAt, reportGap)
    const rows = found.map(({ transactionalId, coordinatorId: coordinator, producerId, state: transactionState }) => ({
      transactionalId,
      coordinator,
      producerId,
      transactionState,
    }))
    printerOf(options)(rows, ['transactionalId', 'coordinator', 'producerId', 'transactionState'], options.output)
  })
}

async function describe(options: Common & { transactionalId: string }): Promise<void> {
  await withClient(impatient(options), async (client) => {
    const found = await client.admin.transactions.describe(options.transactionalId)
    const { coordinatorId, transactionalId, producerId, producerEpoch, state, timeoutMs, startMs } = found
    const row = {
      coordinatorId,
      transactionalId,
      producerId,
      producerEpoch,
      transactionState: state,
      transactionTimeoutMs: timeoutMs,
      currentTransactionStartTimeMs: startMs ?? null,
      transactionDurationMs: startMs === undefined ? null : client.clock.now() - startMs,
      topicPartitions: found.partitions.map(({ topic, partition }) => `${topic}-${partition}`),
    }
    printerOf(options)(
      [row],
      [
        'coordinatorId',
        'transactionalId',
        'producerId',
        'producerEpoch',
        'transactionState',
        'transactionTimeoutMs',
        'currentTransactionStartTimeMs',
        'transactionDurationMs',
        'topicPartitions',
      ],
      options.output,
    )
  })
}

async function describeProducers(options: Common & PartitionName & { brokerId?: number }): Promise<void> {
  await withClient(impatient(options), async (client) => {
    await requireLeader(client, options)
    const rows = (await client.admin.transactions.producers(options, options.brokerId)).map((producer) => ({
      producerId: producer.producerId,
      producerEpoch: producer.producerEpoch,
      latestCoordinatorEpoch: producer.coordinatorEpoch < 0 ? null : producer.coordinatorEpoch,
      lastSequence: producer.lastSequence,
      lastTimestamp: producer.lastTimestampMs,
      currentTransactionStartOffset: producer.transactionStartOffset ?? null,
    }))
    printerOf(options)(
      rows,
      [
        'producerId',
        'producerEpoch',
        'latestCoordinatorEpoch',
        'lastSequence',
        'lastTimestamp',
        'currentTransactionStartOffset',
      ],
      options.output,
    )
  })
}

async function abort(
  options: Common &
    ConfirmOptions &
    PartitionName & { startOffset?: number; producerId?: number; producerEpoch?: number; coordinatorEpoch?: number },
): Promise<void> {
  const { topic, partition, startOffset, producerId, producerEpoch, coordinatorEpoch } = options
  const isNamed = producerId !== undefined && producerEpoch !== undefined && coordinatorEpoch !== undefined
  const isPartlyNamed = producerId !== undefined || producerEpoch !== undefined || coordinatorEpoch !== undefined
  if (startOffset === undefined ? !isNamed : isPartlyNamed) {
    throw new UsageError(
      'transactions abort: give --start-offset, or all of --producer-id, --producer-epoch and --coordinator-epoch',
    )
  }
  await withClient(options, async (client) => {
    await requireLeader(client, options)
    const producer = isNamed
      ? { producerId, producerEpoch, coordinatorEpoch }
      : await transactionProducerAt(client, { topic, partition }, startOffset!)
    const what = `the transaction of producer ${producer.producerId} in ${topic}-${partition}`
    process.stderr.write(
      'warning: if the transaction was committed and has only lost its marker, this hides its records from read_committed consumers\n',
    )
    const aborted = await isConfirmed(options, `abort ${what}`)
    if (aborted) {
      await client.admin.transactions.abort({ topic, partition }, producer)
      process.stderr.write(`aborted ${what}\n`)
    }
    printData({ topic, partition, producerId: producer.producerId, aborted }, options.output)
  })
}

async function findHanging(
  options: Common & { brokerId?: number; maxTransactionTimeout: number; topic?: string; partition?: number },
): Promise<void> {
  const { maxTransactionTimeout, topic, partition } = options
  if (partition !== undefined && topic === undefined) {
    throw new UsageError('transactions find-hanging: --partition needs --topic')
  }
  await withClient(impatient(options), async (client) => {
    const found = await findHangingTransactions(client, options, maxTransactionTimeout * MINUTE_MS, reportGap)
    const nowMs = client.clock.now()
    const rows = found.map((one) => ({
      topic: one.topic,
      partition: one.partition,
      producerId: one.producerId,
      producerEpoch: one.producerEpoch,
      coordinatorEpoch: one.coordinatorEpoch,
      startOffset: one.transactionStartOffset,
      lastTimestamp: one.lastTimestampMs,
      durationMinutes: Math.floor((nowMs - one.lastTimestampMs) / MINUTE_MS),
    }))
    printerOf(options)(
      rows,
      [
        'topic',
        'partition',
        'producerId',
        'producerEpoch',
        'coordinatorEpoch',
        'startOffset',
        'lastTimestamp',
        'durationMinutes',
      ],
      options.output,
    )
  })
}

/** Returns a parser for a duration in milliseconds. Negative values are allowed and mean no filter. */
function signedDuration(name: string, amounts: AmountParsers): (text: string) => number {
  const parse = amounts.milliseconds(name)
  return (text) => (text.startsWith('-') ? -parse(text.slice(1)) : parse(text))
}
