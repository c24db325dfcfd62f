import { UsageError } from '@ottla/record-io'
import { z } from 'zod'
import { index, listing, name, pageResult, paging, sorting, tool, withoutTrend } from '../tool.ts'

export const clusterTools = [
  tool({
    name: 'describe_cluster',
    description:
      'Start here. Shows the health (healthy, unhealthy or unknown) with the findings behind it, ' +
      'the brokers and their disks, offline and under-replicated partitions, the busiest topics ' +
      '(rate is records per second), and the consumer groups with the most lag.',
    input: {},
    needsSnapshot: true,
    async run(_input, { operations }) {
      const [overview, brokers, unhealthy] = await Promise.all([
        operations.read('overview'),
        operations.read('brokers'),
        operations.read('unhealthy'),
      ])
      const { busiest, furthest, ...totals } = overview
      const isCut = unhealthy.rows.length < unhealthy.total
      return {
        ...totals,
        brokers,
        unhealthyPartitions: unhealthy.rows,
        busiestTopics: busiest.map(withoutTrend),
        groupsWithMostLag: furthest.map(withoutTrend),
        notes: isCut ? [`unhealthyPartitions was cut to ${unhealthy.rows.length} of ${unhealthy.total}.`] : [],
      }
    },
  }),

  tool({
    name: 'list_topics',
    description:
      'Lists topics with their partitions, size, write rate in records per second, and largest consumer lag. ' +
      '"records" is the difference between end and start offsets, so it overstates compacted and transactional topics.',
    input: {
      ...paging,
      sort: sorting('name', 'records', 'bytes', 'rate', 'lag', 'partitions'),
      includeInternal: z.boolean().default(false),
    },
    needsSnapshot: true,
    async run(input, { operations }) {
      const query = { ...listing(input), internal: String(input.includeInternal) }
      return pageResult(await operations.read('topics', query), 'topics')
    },
  }),

  tool({
    name: 'describe_topic',
    description:
      "Shows a topic's totals, its masked fields, and each partition's leader, replicas, in-sync replicas and offsets.",
    input: { topic: name, page: paging.page },
    needsSnapshot: true,
    async run({ topic, page }, { operations }) {
      const { masked, ...totals } = await operations.read('topic', { name: topic })
      const { rows, notes } = pageResult(await operations.read('partitions', { name: topic, page }), 'partitions')
      return { ...totals, maskedFields: masked, partitionDetails: rows, notes }
    },
  }),

  tool({
    name: 'get_settings',
    description:
      'Shows the settings of a topic or broker, such as retention.ms. Without "all" or "search", it shows only those ' +
      'that differ from the default.',
    input: {
      type: z.enum(['topic', 'broker']),
      name: z.union([name, index]).describe("The topic's name or the broker's id"),
      all: z.boolean().default(false),
      ...paging,
    },
    async run({ type, name: given, all, ...input }, { operations }) {
      const name = String(given)
      if (type === 'broker' && !/^\d+$/.test(name)) {
        throw new UsageError(`'${name}' is not a broker's id; describe_cluster lists the ids`)
      }
      const page = await operations.read('settings', { type, name, all: String(all), ...listing(input) })
      const rows = page.rows.map(({ name, value, source, byDefault }) => ({ name, value, source, default: byDefault }))
      return pageResult({ ...page, rows }, 'settings')
    },
  }),
]
