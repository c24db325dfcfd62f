import type { TopicPartition, WantedPlace } from '@ottla/client'
import { comparePartitions, findTopics, topicPartitions } from '@ottla/operations'
import { InputError } from '../../errors/report.ts'
import { print } from '../../output/print-text.ts'
import { failureText, flagTool, warn } from '../runner/flag-tool.ts'
import { type Flags, FlagValueError, integerOf } from '../runner/flags.ts'
import { namePattern } from '../runner/name-pattern.ts'
import { ACCESS_FLAGS, accessOf, withToolClient } from '../runner/tool-client.ts'

/** The special ListOffsets timestamps, in order from -1 downward. */
const PLACES = [
  'latest',
  'earliest',
  'max-timestamp',
  'earliest-local',
  'latest-tiered',
  'earliest-pending-upload',
] as const

export const main = flagTool({
  about: 'Print offsets of partitions, as topic:partition:offset.',
  flags: {
    ...ACCESS_FLAGS,
    'topic <regex>': 'only topics that match',
    'partitions <numbers>': 'only these partitions, separated by commas',
    'topic-partitions <list>': 'patterns such as orders:0,pay.*:1-3; a range excludes its end',
    'time <time>': `milliseconds since the epoch, or ${PLACES.join(', ')} (also as -1 to -6)`,
    'exclude-internal-topics': 'omit internal topics',
  },
  onFailure(text) {
    warn(`Error occurred: ${text}`)
    return 1
  },
  async run(flags) {
    flags.exclude('topic-partitions', ['topic', 'partitions'])
    const [access, isWanted, at] = [accessOf(flags), filterOf(flags), parsePosition(flags.text('time') ?? 'latest')]
    await withToolClient(access, async ({ admin }) => {
      const topics = await findTopics(admin, { excludeInternal: flags.has('exclude-internal-topics') })
      const wanted = topicPartitions(topics)
        .map((partition) => ({ ...partition, at }))
        .filter(isWanted)
        .sort(comparePartitions)
      if (wanted.length === 0) throw new InputError('no partition matches')
      if (typeof at === 'number' && at < 0) return warn(`Skip getting offsets: ${at} is not a valid timestamp`)
      for (const outcome of await admin.partitions.offsets(wanted, { isolation: 'read-uncommitted' })) {
        const { topic, partition } = outcome
        if (outcome.error !== undefined)
          warn(`Skip getting offsets for ${topic}-${partition}: ${failureText(outcome.error)}`)
        else if (outcome.offset >= 0) print(`${topic}:${partition}:${outcome.offset}`)
      }
    })
  },
})

function parsePosition(text: string): WantedPlace['at'] {
  const named = PLACES.find((place) => place === text)
  if (named !== undefined) return named
  const time = integerOf(text, '--time')
  return PLACES[-time - 1] ?? time
}

function filterOf(flags: Flags): (partition: TopicPartition) => boolean {
  const rules = flags.text('topic-partitions')?.split(',').map(ruleOf)
  if (rules !== undefined) return (partition) => rules.some((rule) => rule(partition))
  const pattern = namePattern(flags.text('topic') ?? '.*')
  const numbers = flags
    .text('partitions')
    ?.split(',')
    .map((text) => integerOf(text, '--partitions'))
  return ({ topic, partition }) => pattern.test(topic) && (numbers?.includes(partition) ?? true)
}

function ruleOf(text: string): (partition: TopicPartition) => boolean {
  const match = /^([^:]*)(?::(?:(\d*)|(\d*)-(\d*)))?$/.exec(text)
  if (match === null)
    throw new FlagValueError(`--topic-partitions: '${text}' is not topic, topic:number or topic:from-to`)
  const [, name, single, from, to] = match
  const pattern = namePattern(name || '.*')
  const [first, end] = single
    ? [Number(single), Number(single) + 1]
    : [Number(from || 0), Number(to || Number.POSITIVE_INFINITY)]
  return ({ topic, partition }) => pattern.test(topic) && partition >= first && partition < end
}
