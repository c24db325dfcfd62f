import type { GroupListing } from '@ottla/client'
import { findGroups } from '@ottla/operations'
import { withClient } from '../connection/cluster-access.ts'
import { impatient, reportGap } from '../connection/partial-results.ts'
import { UsageError } from '../errors/report.ts'
import { printData } from '../output/format.ts'
import { type Column, kafkaTable } from './group-table.ts'
import type { Common } from './select-groups.ts'

export interface ListOptions extends Common {
  /**
   * The group states to list, from `--state`. It is `true` if the flag has no value, which shows each group's state
   * without filtering by it.
   */
  readonly state?: string | true
  readonly type?: string | true
  readonly protocol?: string
  readonly consumer?: boolean
}

/** The group states in Kafka's spelling. User input is matched case-insensitively. */
export const STATES = [
  'Unknown',
  'PreparingRebalance',
  'CompletingRebalance',
  'Stable',
  'Dead',
  'Empty',
  'Assigning',
  'Reconciling',
  'NotReady',
]
export const TYPES = ['Classic', 'Consumer', 'Share', 'Streams']

/** Runs `ottla groups list`, which prints the columns of kafka-groups, plus the state on request. */
export async function listGroups(options: ListOptions): Promise<void> {
  const states = namesIn('--state', options.state, STATES)
  const types = namesIn('--type', options.type, TYPES)
  await withClient(impatient(options), async (client) => {
    const { protocol, consumer: consumersOnly } = options
    const found = await findGroups(client.admin, { states, types, protocol, consumersOnly }, reportGap)
    if (options.output !== 'table') {
      const rows = found.map(({ groupId, type, protocolType, state }) => ({
        group: groupId,
        type,
        protocolType,
        state,
      }))
      printData(rows, options.output)
      return
    }
    const state: Column<GroupListing> = { title: 'STATE', width: 20, cell: (group) => group.state }
    const columns: Column<GroupListing>[] = [
      { title: 'GROUP', width: 20, cell: ({ groupId }) => groupId },
      { title: 'TYPE', width: 20, cell: ({ type }) => type },
      { title: 'PROTOCOL', width: 20, cell: ({ protocolType }) => protocolType },
      ...(options.state === undefined ? [] : [state]),
    ]
    process.stdout.write(kafkaTable(columns, found))
  })
}

export function namesIn(option: string, text: string | true | undefined, known: readonly string[]): string[] {
  if (text === undefined || text === true) return []
  return text.split(',').map((word) => {
    const name = known.find((one) => one.toLowerCase() === word.trim().toLowerCase())
    if (name === undefined) throw new UsageError(`${option}: '${word}' is not one of ${known.join(', ')}`)
    return name
  })
}
