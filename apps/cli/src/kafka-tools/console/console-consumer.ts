import { randomInt } from 'node:crypto'
import type { Client, ConsumedRecord, SettingsByOwner, StartPosition } from '@ottla/client'
import { UsageError } from '../../errors/report.ts'
import { flagTool, warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'
import { wholeMatch } from '../runner/name-pattern.ts'
import { ACCESS_FLAGS, serversOf } from '../runner/tool-client.ts'
import { ConsoleReading, READING_FLAGS, readConsoleFlags } from './console-reading.ts'

export const main = flagTool({
  about: 'Print the records of topics.',
  flags: {
    ...ACCESS_FLAGS,
    'topic <topic>': 'the topic',
    'include <regex>': 'all topics whose whole name matches',
    'group <group>': 'read as a member of this group, and commit offsets',
    'from-beginning': 'start at the earliest record if the group has no committed offset',
    'partition <number>': 'read only this partition, without a group',
    'offset <offset>': 'with --partition: a number, earliest or latest',
    'isolation-level <level>': 'read_uncommitted (the default) or read_committed',
    'skip-message-on-error': 'skip a record that cannot be formatted',
    ...READING_FLAGS,
    'consumer.config <file>': 'deprecated name of --command-config',
  },
  async run(flags) {
    flags.exactlyOne(['topic', 'include'])
    flags.exclude('include', ['partition'])
    const [servers, start] = [serversOf(flags), startOf(flags)]
    const { settings: given, format } = await readConsoleFlags(flags, 'consumer.config')
    const settings = consumerSettings(flags, given)
    const reading = new ConsoleReading(flags, format)
    await reading.withClient({ servers, settings }, async (client, sorted, stop) => {
      const consumer = await openConsumer(client, flags, sorted, start)
      // A record counts as processed only at the next poll or the final commit, so only printed records are committed.
      await reading.run(consumer, stop, { onUnprintable: flags.has('skip-message-on-error') ? skip : undefined })
      const commits = settings.has('group.id') && settings.get('enable.auto.commit') !== 'false'
      if (commits && reading.count > 0) await consumer.commit()
    })
  },
})

function startOf(flags: Flags): StartPosition {
  const offset = flags.text('offset')?.toLowerCase()
  if (offset === undefined) return flags.has('from-beginning') ? 'earliest' : 'latest'
  if (!flags.has('partition')) throw new UsageError('--offset needs --partition')
  flags.exclude('offset', ['from-beginning'])
  if (offset === 'earliest' || offset === 'latest') return offset
  if (/^\d{1,15}$/.test(offset)) return Number(offset)
  throw new UsageError(`--offset: '${offset}' is not earliest, latest or a number from 0 up`)
}

function consumerSettings(flags: Flags, settings: Map<string, string>): Map<string, string> {
  const group = settings.get('group.id')
  if (group !== undefined && flags.has('partition')) throw new UsageError('--partition cannot be used with a group')
  const reset = settings.get('auto.offset.reset') ?? (flags.has('from-beginning') ? 'earliest' : 'latest')
  if (flags.has('from-beginning') && reset !== 'earliest') {
    throw new UsageError(`--from-beginning cannot be used with auto.offset.reset=${reset}`)
  }
  const merged = new Map([['client.id', 'console-consumer'], ...settings, ['auto.offset.reset', reset]])
  merged.set('isolation.level', flags.text('isolation-level') ?? settings.get('isolation.level') ?? 'read_uncommitted')
  if (group === undefined && !flags.has('partition')) {
    merged.set('group.id', `console-consumer-${randomInt(100_000)}`)
    merged.set('enable.auto.commit', settings.get('enable.auto.commit') ?? 'false')
  }
  return merged
}

async function openConsumer(client: Client, flags: Flags, sorted: SettingsByOwner, start: StartPosition) {
  const partition = flags.integer('partition')
  const include = flags.text('include')
  if (partition === undefined) {
    return client.consumer({
      ...sorted.consumer,
      topics: include === undefined ? [flags.required('topic')] : wholeMatch(include),
    })
  }
  const consumer = client.consumer(sorted.consumer)
  const place = { topic: flags.required('topic'), partition }
  await consumer.assign([place])
  await consumer.seek(place, start)
  return consumer
}

function skip({ topic, partition, offset }: ConsumedRecord, error: Error): void {
  warn(`ERROR Skipping offset ${offset} of ${topic}-${partition}: ${error.message}`)
}
