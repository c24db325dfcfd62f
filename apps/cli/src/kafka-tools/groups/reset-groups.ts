import type { Client } from '@ottla/client'
import { activeState, applyOffsetReset, type NewOffset } from '@ottla/operations'
import { pushAll } from '@ottla/platform'
import { InputError, UsageError } from '../../errors/report.ts'
import { goalOf, type PlanOptions, planFor, printPlans } from '../../groups/reset-offsets.ts'
import { print } from '../../output/print-text.ts'
import { warn } from '../runner/flag-tool.ts'
import type { Flags } from '../runner/flags.ts'

export const GOAL_FLAGS = {
  'to-earliest': 'reset to the earliest offset',
  'to-latest': 'reset to the latest offset',
  'to-current': 'reset to the committed offsets',
  'to-offset <offset>': 'reset to this offset',
  'shift-by <count>': 'move forward, or back with a negative count',
  'to-datetime <time>': 'reset to the first record at or after YYYY-MM-DDThh:mm:ss.sss; UTC unless it has an offset',
  'by-duration <duration>': 'reset to the first record within this duration before now, as PnDTnHnMnS',
  'from-file <file>':
    'read the offsets from lines of topic,partition,offset; with several groups, each line starts with the group',
}

export const GOAL_NAMES = Object.keys(GOAL_FLAGS).map((usage) => usage.split(' ')[0]!)

export function planOptionsOf(flags: Flags): PlanOptions {
  const given = {
    topic: flags.all('topic'),
    allTopics: flags.has('all-topics'),
    toEarliest: flags.has('to-earliest'),
    toLatest: flags.has('to-latest'),
    toCurrent: flags.has('to-current'),
    toOffset: flags.integer('to-offset'),
    shiftBy: flags.integer('shift-by'),
    toDatetime: flags.text('to-datetime'),
    byDuration: flags.text('by-duration'),
    fromFile: flags.text('from-file'),
  }
  return Object.fromEntries(Object.entries(given).filter(([, value]) => value !== undefined))
}

/** `kafka-consumer-groups --reset-offsets`. A group with members is reported and skipped. */
export async function resetGroups(client: Client, groupIds: readonly string[], flags: Flags): Promise<void> {
  if (!flags.has('execute') && !flags.has('dry-run')) warn('WARN: nothing is changed without --execute')
  const options = planOptionsOf(flags)
  const plans: NewOffset[] = []
  const inactive: string[] = []
  try {
    const goal = goalOf(options)
    for (const groupId of groupIds) {
      const state = await activeState(client, groupId)
      if (state !== undefined) {
        print(
          `\nError: Assignments can only be reset if the group '${groupId}' is inactive, but the current state is ${state}.`,
        )
        continue
      }
      const planned = await planFor(client, groupId, { options, goal, isOnlyGroup: groupIds.length === 1 })
      if (planned.length === 0 && goal.kind === 'file') print(`\nError: No reset plan for group ${groupId} found`)
      pushAll(plans, planned)
      inactive.push(groupId)
    }
  } catch (cause) {
    // Kafka's tool treats a bad date or file as a failure rather than a usage error.
    throw cause instanceof UsageError ? new InputError(cause.message, { cause }) : cause
  }
  if (flags.has('execute')) for (const groupId of inactive) await applyOffsetReset(client, groupId, plans)
  printPlans(plans, { isExport: flags.has('export'), hasManyGroups: flags.all('group').length !== 1, output: 'table' })
  if (flags.has('export')) print('')
}
