import { type AcknowledgementOutcome, type Client, type SettingsByOwner, succeeded } from '@ottla/client'
import { Command, Option } from 'commander'
import { integer } from '../../flags/value-parsers.ts'
import { print } from '../../output/print-text.ts'
import { commandTool } from '../runner/command-tool.ts'
import { failureText } from '../runner/flag-tool.ts'
import { fileSettings, withToolClient } from '../runner/tool-client.ts'
import { untilSignal } from '../runner/tool-settings.ts'
import { emit, eventLine, recordData } from './verifiable-events.ts'

interface Options {
  readonly bootstrapServer: string
  readonly topic: string
  readonly groupId: string
  readonly maxMessages: number
  readonly verbose?: boolean
  readonly acknowledgementMode: 'auto' | 'async' | 'sync'
  readonly offsetResetStrategy?: string
  readonly commandConfig?: string
}

/** `kafka-verifiable-share-consumer` prints each event as a line of JSON, for system tests. */
export const main = commandTool(() =>
  new Command('kafka-verifiable-share-consumer')
    .description('Run a share consumer that prints each event as a line of JSON.')
    .requiredOption('--bootstrap-server <host:port>', 'the brokers to connect to')
    .requiredOption('--topic <topic>', 'the topic')
    .requiredOption('--group-id <group>', 'the share group')
    .option('--max-messages <count>', 'exit after this many records', integer('--max-messages'), -1)
    .option('--verbose', 'print each record')
    .addOption(
      new Option('--acknowledgement-mode <mode>', 'sync waits for the acknowledgements of each poll')
        .choices(['auto', 'async', 'sync'])
        .default('auto'),
    )
    .option('--offset-reset-strategy <strategy>', "set the group's share.auto.offset.reset: earliest or latest")
    .option('--command-config <file>', 'settings of the consumer')
    .action((options: Options) => {
      const access = { servers: options.bootstrapServer, settings: fileSettings(options.commandConfig) }
      return untilSignal((stop) => withToolClient(access, (client, sorted) => consume(client, sorted, options, stop)))
    }),
)

async function consume(client: Client, sorted: SettingsByOwner, options: Options, stop: AbortSignal): Promise<void> {
  const { topic, groupId, offsetResetStrategy } = options
  await emit('startup_complete')
  if (offsetResetStrategy) {
    const change = { name: 'share.auto.offset.reset', value: offsetResetStrategy, operation: 'set' } as const
    succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name: groupId }, changes: [change] }]))
    await emit('offset_reset_strategy_set', { offsetResetStrategy })
  }
  const own = { 'group.id': groupId, 'share.acknowledgement.mode': 'explicit' }
  const consumer = client.shareConsumer({ ...sorted.shareConsumer, ...own, topics: [topic], onAcknowledged })
  const countMax = options.maxMessages < 0 ? Number.POSITIVE_INFINITY : options.maxMessages
  for (let count = 0; count < countMax && !stop.aborted;) {
    const records = await consumer.poll({ timeoutMs: 200, recordsMax: Math.min(5_000, countMax - count) })
    if (records.length === 0) continue
    count += records.length
    for (const record of options.verbose ? records : []) await emit('record_data', recordData(record))
    const offsets = records.map(({ offset }) => offset)
    await emit('records_consumed', summaryOf(topic, records[0]!.partition, offsets))
    for (const record of records) record.accept()
    // A failed commit is ignored here, because `onAcknowledged` has already printed the failure.
    if (options.acknowledgementMode === 'sync') await consumer.commit().catch(() => undefined)
  }
  await consumer.close()
  await emit('shutdown_complete')
}

function onAcknowledged({ topic, partition, ranges, error }: AcknowledgementOutcome): void {
  const offsets = ranges
    .filter(({ type }) => type === 'accept')
    .flatMap(({ firstOffset, lastOffset }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => firstOffset + index),
    )
  if (offsets.length === 0) return
  const outcome = error === undefined ? { success: true } : { error: failureText(error), success: false }
  print(eventLine('offsets_acknowledged', { ...summaryOf(topic, partition, offsets), ...outcome }))
}

function summaryOf(topic: string, partition: number, offsets: readonly number[]) {
  return { count: offsets.length, partitions: [{ topic, partition, count: offsets.length, offsets }] }
}
