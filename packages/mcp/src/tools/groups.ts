import { parseDuration } from '@ottla/operations'
import { KEPT_SECONDS } from '@ottla/platform/history'
import { isoTime, UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { listing, name, pageResult, paging, sorting, tool } from '../tool.ts'

export const groupTools = [
  tool({
    name: 'list_groups',
    description:
      'Lists consumer, share and Streams groups, by default with the largest lag first. "lag" counts records, and ' +
      '"lagSeconds" is the age of the oldest record that the group has not committed.',
    input: {
      topic: name.optional().describe('Only groups that read this topic, with their lag on it'),
      ...paging,
      sort: sorting('id', 'lag', 'lagSeconds', 'rate'),
    },
    needsSnapshot: true,
    async run(input, { operations }) {
      return pageResult(await operations.read('groups', { ...listing(input), topic: input.topic }), 'groups')
    },
  }),

  tool({
    name: 'describe_group',
    description:
      "Shows a group's state, likely causes of its lag (findings), and either the committed offset, lag and owner of " +
      'each partition, with the largest lag first, or its members.',
    input: { group: name, show: z.enum(['partitions', 'members']).default('partitions'), ...paging },
    needsSnapshot: true,
    async run({ group, show, ...input }, { operations }) {
      const query = { id: group, tab: show === 'members' ? show : '', ...listing({ ...input, sort: '-lag' }) }
      const { positions, members, ...summary } = await operations.read('group', query)
      const { rows, notes } = pageResult(show === 'members' ? members : positions, show)
      const isCut = show === 'members' && members.rows.some((one) => one.assigned.length < one.partitions)
      if (isCut) notes.push('The "assigned" lists were cut; show=partitions has the owner of every partition.')
      return { ...summary, [show]: rows, notes }
    },
  }),

  tool({
    name: 'get_lag_history',
    description:
      'Shows how the lag of one group, or of all groups together, has developed. Ottla brokers keep this history ' +
      'themselves. With Apache Kafka, it covers only the time since this MCP server started.',
    input: {
      group: name.optional().describe('Omit it for the sum of all groups'),
      period: z.string().default('1h').describe('How far to look back, such as 15m, 6h or 7d'),
    },
    needsSnapshot: true,
    async run({ group, period }, { operations }) {
      const seconds = Math.ceil((parseDuration(period) ?? 0) / 1_000)
      if (seconds < 1 || seconds > KEPT_SECONDS)
        throw new UsageError(`period: '${period}' is not a duration from 1s to 7d`)
      // The chart of an unknown group is empty, which would look like a group without lag. This call rejects instead.
      if (group !== undefined) await operations.read('group', { id: group })
      const of = group === undefined ? 'groups' : 'group'
      const { times, first, second } = await operations.read('chart', { of, name: group, seconds })
      const rounded = (value: number | null | undefined) => (typeof value === 'number' ? Math.round(value) : null)
      return {
        columns: ['time', 'lag', 'lagSeconds'],
        // The newest point comes first, so that the size limit cuts the oldest ones.
        rows: times.map((time, at) => [isoTime(time * 1_000), rounded(first[at]), rounded(second[at])]).reverse(),
      }
    },
  }),
]
